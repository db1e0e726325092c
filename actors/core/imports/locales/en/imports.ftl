## Where an import stands
import-none = No file is being imported.
import-checking = { $name }: { $rows } rows checked
import-saving = { $name }: { $changed } rows saved
import-asking = { $name } needs an answer first. Nothing was changed.
import-previewed = { $name }: { $new } new, { $updated } changed, { $unchanged } unchanged. Nothing is saved yet.
import-done = { $name } was imported: { $changed } added or changed, { $unchanged } unchanged.
import-undone = The import of { $name } was undone: { $changed } restored or removed.
import-left-out = Bad rows skipped: { $bad }.
import-refused = { $name } was not imported: { $bad } of { $rows } rows cannot be used. Nothing was changed.
import-failed = { $name }: nothing was changed.
import-stopped = { $name }: stopped after { $changed } rows were saved.
import-interrupted = The import of { $name }, or its undoing, was interrupted and may be partly done. It cannot be continued or undone. Check the data, then upload the file again to complete the import, or correct the data by hand.
import-more = And { $n } more.
import-line = Line { $number }

## The page
import-discard = Cancel
import-skip-these = Leave the bad rows out
import-skip-bad = Skip bad rows and import the rest
import-undo = Undo the import of { $name }
import-undo-sure = What the file added is removed, and what it changed is restored. Later edits are kept.
import-recheck = Check again
import-options = Encoding, worksheet and bad rows
import-options-note = Your choices are kept for the next file like this one.
import-encoding = Encoding
import-sheet = Worksheet
import-notes = What to look at
import-remarks = How the file was read
import-meanings = What each column means
import-file-rows = The first rows of the file
import-column-meaning = Meaning of the column { $name }
import-ignore = Ignore
import-source = Read as
import-system = Export of
import-used = Columns used
import-ignored = Columns ignored
import-line-questions = Lines to decide on
import-in-file = In the file
import-what-to-do = What to do
import-choose-answer = Choose…
import-new = New
import-updated = Changed
import-row = Name and code
import-other-fields = Other fields

## Totals
import-totals = Totals
import-total-in-file = Total in the file
import-total-ours = Our total
import-difference = Difference
import-totals-agree = The totals agree.
import-totals-accepted = The totals do not agree, and our total counts.
import-no-total = The file has no total. Compare ours with the paper or the report that it came from.
import-note-guessed-encoding = The file does not say how its letters are encoded. If this looks wrong, choose another encoding below, or save the file as “CSV UTF-8”

## Questions and notes. Examples follow each note.
import-which-column = Which column is “{ $field }”?
import-which-sheet = Several worksheets have a table. Which one is to be read?
import-no-column = No, go on without it
import-note-remembered = Columns read as you chose before
import-note-rival-columns = The column "{ $about }" is used instead of
import-note-other-sheets = Other worksheets were not read; choose each by name to import it ({ $count })

## Refusals
import-gone = this preview was applied or replaced, or has expired: upload the file again
import-stale = the data has changed since this preview was shown: look at it again, and then apply it
import-no-undo = there is nothing to undo: only an applied import can be undone, and only once
import-not-flag = the parameter `{ $name }` must be true or false
import-unknown-parameter = unknown parameter `{ $name }`, expected one of { $known }
import-bad-answer = the answer "{ $given }" is not KEY=VALUE
import-many-choices = at most { $max } choices of columns and answers are taken, each of at most { $max } bytes
bad-map = "{ $given }" is not COLUMN=FIELD with one of the fields { $known }

## Uploads and long steps
import-busy = { $file } is being imported: wait until it ends
import-broken-off = The upload was interrupted: { $why }.
import-too-large = The file is larger than { $limit } MiB: split it.
import-empty = The file is empty.
import-no-preview = This preview was refused, applied or replaced, or has expired. Upload the file again.
import-storage-failed = Storage failed: { $why }
import-step-broken-off = The import was interrupted: import the file again.

## Columns that are missing
import-suspect-column = No heading is known as “{ $field }”. Is it one of these columns?
import-lacks-column = The file seems to have no column “{ $field }”. If it has, choose that meaning above the column.
