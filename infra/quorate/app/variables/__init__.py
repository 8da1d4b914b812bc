"""An application's variables, which come from `.env` until any are stored in Parameter Store.

store.py      read and write the stored variables
dotenv.py     read and write env files, and replace `.env` for Docker Compose
names.py      find the names that each service uses
secrets.py    decide which values are masked
resolve.py    let Docker Compose read the files with the right variables
shadowing.py  report other env files that take the place of stored variables
usage.py      record which names a release uses, and report the missing ones
released.py   read those names, and the values to mask, from deployed services

../checks/laptop_values.py warns about the values that own_address.py and sample_secrets.py recognize.
`quorate cluster deploy` reads its `--env-file` files in deploy/read/env_files.py.
"""
