using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Reflection;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Types;
using Google.Protobuf.Collections;

// The namespace must not change: a user's serializer can write the name of a copy's comparer, and receipts hash those bytes.
namespace Akka.Smr.Fidelity;

/// <summary>
/// Copies a message so that its <see cref="HashedCollections"/> enumerate in an order that depends only on their keys. Any serializer then
/// writes the same bytes for equal messages, and still decides itself what their content is. The copy may have other comparers, so its
/// bytes are only hashed, and never sent. Those hashes are stored, so the order cannot change.
/// </summary>
internal static class SortedCopy
{
    private static readonly ConcurrentDictionary<TypeModel, Rebuilder> Rebuilders = new();

    /// <summary>Returns false if the type of a message proves that it has no hashed collection.</summary>
    public static bool MayDifferFrom(object message) => !TypeModel.Of(message.GetType()).SortPlan.IsImmutable;

    /// <summary>Returns the copy, or the message itself if none of its hashed collections has several items.</summary>
    /// <param name="serialization">This node's serializers.</param>
    /// <param name="message">The message, which is not changed.</param>
    /// <param name="onlyInsertionOrdered">True to skip the collections that the writer of JSON sorts itself.</param>
    public static object Of(Akka.Serialization.Serialization serialization, object message, bool onlyInsertionOrdered = false)
    {
        KeyOrder? order = null;
        var copy = StateCopy.Sorted(message, (clone, model) =>
        {
            var rebuilder = Rebuilders.GetOrAdd(model, static of => new(of.Type));
            if (!onlyInsertionOrdered || rebuilder.IsInsertionOrdered)
                rebuilder.Sort(clone, order ??= new KeyOrder(serialization, message));
        });
        return order is null ? message : copy;
    }

    private static object RebuildDictionary<TKey, TValue>(object collection, KeyOrder order)
        where TKey : notnull
    {
        var pairs = order.Sort((IEnumerable<KeyValuePair<TKey, TValue>>)collection, static pair => pair.Key);
        return collection switch
        {
            Dictionary<TKey, TValue> plain => new Dictionary<TKey, TValue>(pairs, plain.Comparer),
            MapField<TKey, TValue> => new MapField<TKey, TValue> { new OrderedDictionary<TKey, TValue>(pairs) },
            ConcurrentDictionary<TKey, TValue> shared => new ConcurrentDictionary<TKey, TValue>(1, pairs, Ranks(shared.Comparer)),
            FrozenDictionary<TKey, TValue> frozen =>
                IfOfSameClass(pairs.ToFrozenDictionary(Ranks(frozen.Comparer)), frozen) ?? pairs.ToFrozenDictionary(frozen.Comparer),
            _ => (object)pairs.ToImmutableDictionary(Ranks(((ImmutableDictionary<TKey, TValue>)collection).KeyComparer)),
        };

        RankComparer<TKey> Ranks(IEqualityComparer<TKey> comparer) => new(pairs.Select(static pair => pair.Key), comparer);
    }

    private static object RebuildSet<T>(object collection, KeyOrder order)
        where T : notnull
    {
        var items = order.Sort((IEnumerable<T>)collection, static item => item);
        return collection switch
        {
            HashSet<T> plain => new HashSet<T>(items, plain.Comparer),
            FrozenSet<T> frozen =>
                IfOfSameClass(items.ToFrozenSet(new RankComparer<T>(items, frozen.Comparer)), frozen) ?? items.ToFrozenSet(frozen.Comparer),
            _ => items.ToImmutableHashSet(new RankComparer<T>(items, ((ImmutableHashSet<T>)collection).KeyComparer)),
        };
    }

    // Frozen collections have classes of their own for strings and numbers, whose order depends only on that of their source.
    private static object? IfOfSameClass(object rebuilt, object original) => rebuilt.GetType() == original.GetType() ? rebuilt : null;

    /// <summary>Sorts the clones of one collection type.</summary>
    private sealed class Rebuilder
    {
        private readonly Func<object, KeyOrder, object> _rebuild;
        private readonly StateMember[] _fields;
        private readonly Type _class;

        public Rebuilder(Type type)
        {
            var hashed = HashedCollections.BaseOf(type)!;
            var name = hashed.GenericTypeArguments.Length == 2 ? nameof(RebuildDictionary) : nameof(RebuildSet);
            _rebuild = typeof(SortedCopy).GetMethod(name, BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(hashed.GenericTypeArguments).CreateDelegate<Func<object, KeyOrder, object>>();
            _class = hashed.IsAbstract ? type : hashed;
            _fields = [.. StateMember.Of(_class)];
            IsInsertionOrdered = hashed.Namespace == typeof(HashSet<>).Namespace || hashed.Assembly == typeof(MapField<,>).Assembly;
        }

        public bool IsInsertionOrdered { get; }

        // Other clones already refer to this one, so it takes over the fields of the rebuilt collection.
        public void Sort(object clone, KeyOrder order)
        {
            var rebuilt = _rebuild(clone, order);
            if (rebuilt.GetType() != _class)
                return;
            foreach (var member in _fields)
                member.Set(clone, member.Get(rebuilt));
        }
    }

    /// <summary>Uses the position of each key as its hash code, which is the same in every process.</summary>
    private sealed class RankComparer<T> : IEqualityComparer<T>
        where T : notnull
    {
        private readonly Dictionary<T, int> _ranks;

        public RankComparer(IEnumerable<T> keys, IEqualityComparer<T> comparer)
        {
            _ranks = new Dictionary<T, int>(comparer);
            foreach (var key in keys.OfType<T>())
                _ranks[key] = _ranks.Count + 1;
        }

        public bool Equals(T? x, T? y) => _ranks.Comparer.Equals(x, y);

        public int GetHashCode(T obj) => _ranks.GetValueOrDefault(obj);
    }
}
