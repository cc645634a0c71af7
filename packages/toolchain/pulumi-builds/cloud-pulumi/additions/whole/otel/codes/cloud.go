package codes

const Ok Code = 2
