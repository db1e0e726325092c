//! Row types for hot paths, where finding each column by its name takes too long.

/// Declares a row type whose fields are read by position. Its query must select the type's `COLUMNS` first.
#[macro_export]
macro_rules! positional_row {
    ($(#[$attribute:meta])* struct $name:ident { $($field:ident: $kind:ty,)+ }) => {
        $(#[$attribute])*
        struct $name {
            $($field: $kind,)+
        }

        impl $name {
            const COLUMNS: &str = stringify!($($field),+);
        }

        impl sea_orm::FromQueryResult for $name {
            fn from_query_result(row: &sea_orm::QueryResult, _prefix: &str) -> Result<$name, sea_orm::DbErr> {
                let mut columns_read = 0;
                let mut next_column = || {
                    columns_read += 1;
                    columns_read - 1
                };
                Ok($name { $($field: row.try_get_by_index(next_column())?,)+ })
            }
        }
    };
}
