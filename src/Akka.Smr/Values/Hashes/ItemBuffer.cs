using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Hashes;

/// <summary>A temporary copy of a collection's items, in which they can be compared by identity without boxing.</summary>
internal abstract class ItemBuffer : IDisposable
{
    public int Count { get; private set; }

    public abstract object? this[int index] { get; }

    /// <summary>Returns null unless the items are objects, or pairs with an object.</summary>
    public static ItemBuffer? Of(object collection, Type item, int count)
    {
        var buffer = !item.IsValueType ? new Objects()
            : KnownTypes.DefinitionOf(item) == typeof(KeyValuePair<,>)
                ? (ItemBuffer?)Activator.CreateInstance(typeof(Pairs<,>).MakeGenericType(item.GenericTypeArguments))
                : null;
        return buffer?.TryFill(collection, count) == true ? buffer : null;
    }

    /// <summary>Returns the object that stands for an item.</summary>
    public abstract object? IdentityAt(int index);

    public abstract Array Copy(int start, int end);

    /// <summary>Returns true if the items from an index on are those of a <see cref="Copy"/>.</summary>
    public abstract bool HasAt(int start, Array copy);

    public abstract void Dispose();

    protected abstract bool TryFill(object collection, int count);

    private abstract class Typed<T> : ItemBuffer
    {
        protected T[] Items { get; private set; } = [];

        public override object? this[int index] => Items[index];

        public override Array Copy(int start, int end) => Items[start..end];

        public override bool HasAt(int start, Array copy)
        {
            if (copy is not T[] run || run.Length > Count - start)
                return false;
            for (var i = 0; i < run.Length; i++)
            {
                if (!AreSame(run[i], Items[start + i]))
                    return false;
            }

            return true;
        }

        public override void Dispose() => ArrayPool<T>.Shared.Return(Items, clearArray: true);

        protected abstract bool AreSame(T one, T other);

        protected override bool TryFill(object collection, int count)
        {
            if (collection is not IEnumerable<T> source)
                return false;
            Items = ArrayPool<T>.Shared.Rent(count);
            foreach (var item in source)
                Items[Count++] = item;
            return true;
        }
    }

    private sealed class Objects : Typed<object?>
    {
        public override object? IdentityAt(int index) => Items[index];

        protected override bool AreSame(object? one, object? other) => ReferenceEquals(one, other);
    }

    private sealed class Pairs<TKey, TValue> : Typed<KeyValuePair<TKey, TValue>>
    {
        public override object? IdentityAt(int index) => typeof(TKey).IsValueType ? Items[index].Value : Items[index].Key;

        protected override bool AreSame(KeyValuePair<TKey, TValue> one, KeyValuePair<TKey, TValue> other) =>
            AreIdentical(one.Key, other.Key) && AreIdentical(one.Value, other.Value);

        protected override bool TryFill(object collection, int count) =>
            IsComparable<TKey>() && IsComparable<TValue>() && !(typeof(TKey).IsValueType && typeof(TValue).IsValueType)
            && base.TryFill(collection, count);

        // The bytes of a reference change when the garbage collector moves its object.
        private static bool IsComparable<T>() => !typeof(T).IsValueType || !RuntimeHelpers.IsReferenceOrContainsReferences<T>();

        private static bool AreIdentical<T>(T one, T other) =>
            typeof(T).IsValueType ? BytesOf(ref one).SequenceEqual(BytesOf(ref other)) : ReferenceEquals(one, other);

        private static ReadOnlySpan<byte> BytesOf<T>(ref T value) =>
            MemoryMarshal.CreateReadOnlySpan(ref Unsafe.As<T, byte>(ref value), Unsafe.SizeOf<T>());
    }
}
