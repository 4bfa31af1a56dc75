"""Prints a token for one user, signed with the key of `kvorum signing-key create`. Needs PyJWT and cryptography."""
import json, time, jwt

key = json.load(open("key.json"))
now = int(time.time())
claims = {
    "aud": "shop",
    "sub": "ada",
    "iat": now,
    "exp": now + 15 * 60,
    "read": [["users", "ada"], ["products"]],
    "write": [["users", "ada"]],
}
print(jwt.encode(claims, jwt.PyJWK(key).key, key["alg"], {"kid": key["kid"]}))
