//! Lists the inputs and the nested lists of the sections that are too deep for one form: loyalty and label scales.

use self::SettingKind::*;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum SettingKind {
    Text,
    Hours,
    Whole,
    Amount,
    /// It is typed with two decimals and stored in hundredths, as percentages and multipliers are.
    Hundredths,
    Day,
    Flag,
    OneOf(&'static [&'static str]),
    Items,
    Groups,
    Weekdays,
    /// These two offer what the enclosing programme has.
    Campaign,
    Tiers,
    /// It offers the departments of the enclosing section.
    Department,
    Store,
    ScaleModel,
    Formula,
    Expiry,
    /// It is a table of items, each with a number under this name.
    NumberedItems(&'static str),
}

#[derive(Clone, Copy)]
pub(super) struct SettingInput {
    /// Dots lead into nested values. It is also the name of the field.
    pub(super) path: &'static str,
    pub(super) kind: SettingKind,
}

/// The first group of a part is open, and the others are folded away.
pub(super) struct InputGroup {
    pub(super) name: &'static str,
    pub(super) inputs: &'static [SettingInput],
}

pub(super) struct PartList {
    pub(super) path: &'static str,
    pub(super) shape: &'static PartShape,
}

/// A part has a page of its own.
pub(super) struct PartShape {
    pub(super) kind: PartKind,
    pub(super) groups: &'static [InputGroup],
    pub(super) lists: &'static [PartList],
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum PartKind {
    Loyalty,
    Programme,
    Rule,
    Campaign,
    Tier,
    Scales,
    Scale,
    Department,
}

impl PartKind {
    /// Returns the key of one of its texts.
    pub(super) fn key(self, name: &str) -> String {
        format!("part-{self:?}-{name}").to_lowercase().replace(['_', '.'], "-")
    }
}

/// A programme shows this input only while it has exactly one rule, which is all that most shops need.
pub(super) const ONLY_RULE: &str = "earn.0.give";

pub(super) fn of_section(name: &str) -> Option<&'static PartShape> {
    match name {
        "loyalty" => Some(&LOYALTY),
        "scales" => Some(&SCALES),
        _ => None,
    }
}

const fn input(path: &'static str, kind: SettingKind) -> SettingInput {
    SettingInput { path, kind }
}

static LOYALTY: PartShape = PartShape {
    kind: PartKind::Loyalty,
    groups: &[
        InputGroup {
            name: "gift",
            inputs: &[
                input("gift.prefix", Text),
                input("gift.valid_days", Whole),
                input("gift.load_min", Amount),
                input("gift.balance_max", Amount),
                input("gift.reload", Flag),
                input("gift.reload_renews", Flag),
                input("gift.remainder_to_breakage", Flag),
            ],
        },
        InputGroup {
            name: "cashier",
            inputs: &[
                input("cashier.put_back_day_max", Amount),
                input("cashier.gift_load_day_max", Amount),
                input("cashier.operations_day_max", Whole),
            ],
        },
    ],
    lists: &[PartList { path: "programmes", shape: &PROGRAMME }],
};

static PROGRAMME: PartShape = PartShape {
    kind: PartKind::Programme,
    groups: &[
        InputGroup {
            name: "main",
            inputs: &[
                input("name", Text),
                input(ONLY_RULE, Formula),
                input("burn.worth", Amount),
                input("burn.share_hundredths_max", Hundredths),
            ],
        },
        InputGroup {
            name: "dates",
            inputs: &[
                input("from", Day),
                input("until", Day),
                input("activation_days", Whole),
                input("expiry", Expiry),
            ],
        },
        InputGroup {
            name: "spending",
            inputs: &[
                input("burn.goods.groups", Groups),
                input("burn.goods.items", Items),
                input("burn.goods.except_groups", Groups),
                input("burn.goods.except_items", Items),
                input("burn.sum_min", Amount),
                input("burn.money_min", Amount),
                input("burn.line_money_min", Amount),
            ],
        },
        InputGroup {
            name: "more",
            inputs: &[
                input("decimals", Whole),
                input("day_max", Amount),
                input("change_to_points_max", Amount),
                input("clawback", OneOf(&["reduce_refund", "owe", "forgive"])),
                input("tiers.by", OneOf(&["turnover", "points"])),
                input("tiers.period_days", Whole),
                input("asset", Whole),
            ],
        },
    ],
    lists: &[
        PartList { path: "earn", shape: &RULE },
        PartList { path: "tiers.levels", shape: &TIER },
        PartList { path: "campaigns", shape: &CAMPAIGN },
    ],
};

static RULE: PartShape = PartShape {
    kind: PartKind::Rule,
    groups: &[
        InputGroup {
            name: "main",
            inputs: &[input("name", Text), input("give", Formula), input("campaign", Campaign)],
        },
        InputGroup {
            name: "goods",
            inputs: &[
                input("goods.groups", Groups),
                input("goods.items", Items),
                input("goods.except_groups", Groups),
                input("goods.except_items", Items),
                input("when.sum_min", Amount),
            ],
        },
        InputGroup {
            name: "when",
            inputs: &[
                input("when.from", Day),
                input("when.until", Day),
                input("when.weekdays", Weekdays),
                input("when.hours", Hours),
            ],
        },
        InputGroup {
            name: "who",
            inputs: &[
                input("when.first_purchase", Flag),
                input("when.referred", Flag),
                input("when.birthday.days_before", Whole),
                input("when.birthday.days_after", Whole),
                input("when.tiers", Tiers),
            ],
        },
        InputGroup {
            name: "more",
            inputs: &[
                input("multiplier_hundredths", Hundredths),
                input("stacking", OneOf(&["added", "exclusive"])),
                input("receipt_max", Amount),
                input("again_after_days", Whole),
                input("activation_days", Whole),
                input("expiry", Expiry),
            ],
        },
    ],
    lists: &[],
};

static CAMPAIGN: PartShape = PartShape {
    kind: PartKind::Campaign,
    groups: &[InputGroup { name: "main", inputs: &[input("name", Text), input("budget", Amount)] }],
    lists: &[],
};

static TIER: PartShape = PartShape {
    kind: PartKind::Tier,
    groups: &[InputGroup {
        name: "main",
        inputs: &[
            input("name", Text),
            input("from", Amount),
            input("multiplier_hundredths", Hundredths),
            input("keep_days", Whole),
        ],
    }],
    lists: &[],
};

static SCALES: PartShape = PartShape {
    kind: PartKind::Scales,
    groups: &[],
    lists: &[PartList { path: "devices", shape: &SCALE }, PartList { path: "departments", shape: &DEPARTMENT }],
};

static SCALE: PartShape = PartShape {
    kind: PartKind::Scale,
    groups: &[
        InputGroup {
            name: "main",
            inputs: &[
                input("name", Text),
                input("in_store", Store),
                input("protocol", ScaleModel),
                input("address", Text),
                input("department", Department),
            ],
        },
        InputGroup { name: "more", inputs: &[input("password", Text), input("articles_per_second_max", Whole)] },
    ],
    lists: &[],
};

static DEPARTMENT: PartShape = PartShape {
    kind: PartKind::Department,
    groups: &[
        InputGroup { name: "main", inputs: &[input("name", Text), input("groups", Groups), input("items", Items)] },
        InputGroup {
            name: "labels",
            inputs: &[
                input("weight_prefix", Whole),
                input("piece_prefix", Whole),
                input("value", OneOf(&["amount", "sum"])),
                input("weight_unit", OneOf(&["kg", "lb"])),
                input("label", Whole),
            ],
        },
        InputGroup { name: "keys", inputs: &[input("hot_keys", NumberedItems("key"))] },
        InputGroup { name: "own", inputs: &[input("numbers", NumberedItems("plu"))] },
    ],
    lists: &[],
};
