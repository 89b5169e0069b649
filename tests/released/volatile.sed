# Masks what differs between two runs of script.sh. Each value keeps its type.

# Generated ids.
s/\b0[0-9A-Z]{25}\b/ID/g
# Times that depend on the clock. The script's own dates are in 2020 and 2080.
s/20(2[1-9]|[3-7][0-9])-[0-9]{2}-[0-9]{2}T[0-9:.]+Z?/TIME/g
# The server's address, and positions in its log.
s/"server":"[0-9.:]+/"server":"ADDRESS/
s/("(index|term)": ?)[0-9]+/\10/g
s/index [0-9]+, term [0-9]+/index 0, term 0/g
s/^(TIME,.*,)[0-9]+/\10/
# Codes, tokens, keys and signatures.
s/"code":"[0-9A-Z]{4}(-[0-9A-Z]{4})+"/"code":"CODE"/g
s/("(id|token_id|key_id)":"|lct_|key: |signature: )[0-9a-f]{16,}/\1HEX/g
# The sizes of exports, which hold such values.
/\.(zip|xlsx|csv)"/s/("(size|bytes)":)[0-9]+/\10/
