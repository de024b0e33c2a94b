"""JSON documents by redis-py: `documents.py calls PORT`, or one side of a shopping cart."""
import sys

from redis import Redis, ResponseError

client = Redis(port=int(sys.argv[2]), decode_responses=True)
json = client.json()


def same(got, expected):
    assert got == expected, (got, expected)


def calls():
    same(json.set('py', '$', {'name': 'Zoë', 'n': 2**62, 'on': False, 'list': [1], 'in': {'n': 1}}), True)
    same(json.set('py', '$.name', 'Ann', nx=True), None)
    same(json.get('py', '$..n'), [2**62, 1])
    same(json.get('py', '.name', no_escape=True), 'Zoë')
    same(json.get('py', 'name', 'on'), {'name': 'Zoë', 'on': False})
    same(json.mget(['py', '{py}missing'], '.in'), [{'n': 1}, None])
    same(json.type('py'), 'object')
    same(json.numincrby('py', '$..n', 1), [2**62 + 1, 2])
    same(json.nummultby('py', '.in.n', 2.5), 5.0)
    same(json.toggle('py', '.on'), True)
    same(json.strappend('py', '!', '$.name'), [5])
    same(json.strlen('py', '.name'), 5)
    same(json.arrappend('py', '.list', 'b', {'c': 3}), 3)
    same(json.arrinsert('py', '$.list', 0, None), [4])
    same(json.arrindex('py', '$.list', 'b'), [2])
    same(json.arrpop('py', '.list'), {'c': 3})
    same(json.arrtrim('py', '$.list', 1, 1), [1])
    same(json.arrlen('py', '$.*'), [None, None, None, 1, None])
    same(json.objkeys('py', '$.in'), [['n']])
    same(json.objlen('py'), 5)
    same(json.resp('py', '.list'), ['[', 1])
    same(json.debug('MEMORY', 'py') > 0, True)
    same(json.clear('py', '$.in'), 1)
    same(json.pipeline().delete('py', '$.list').get('py').execute(),
         [1, {'name': 'Zoë!', 'n': 2**62 + 1, 'on': True, 'in': {}}])
    same(json.forget('py'), 1)
    same([module['name'] for module in client.module_list()], ['ReJSON', 'search'])
    try:
        client.ft('books').search('*')
        raise AssertionError('a search was answered')
    except ResponseError as error:
        assert 'books: no such index' in str(error), error


def shop():
    """Creates the cart unless it exists, as each request of a shop would."""
    for item, quantity in ('milk', 2), ('crème', 1):
        json.set('cart', '$', {'items': [], 'quantities': {'milk': 0}, 'total': 0}, nx=True)
        json.set('cart', '$.quantities["%s"]' % item, 0, nx=True)
        json.arrappend('cart', '$.items', {'name': item, 'by': 'redis-py'})
        json.numincrby('cart', '$.quantities["%s"]' % item, quantity)
        json.numincrby('cart', '$.total', quantity)
    same(json.get('cart', '$.total'), [3])


{'calls': calls, 'shop': shop}[sys.argv[1]]()
