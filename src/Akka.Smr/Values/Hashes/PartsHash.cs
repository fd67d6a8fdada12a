using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Akka.Smr.Values.Code;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// Hashes the parts of a snapshot in order, to detect that a command has changed them. Plain objects are read directly, which is much
/// faster than serializing them. The value is comparable only within one process.
/// </summary>
internal sealed class PartsHash
{
    // A part beyond these limits may be cyclic, or share objects many times.
    private const int MaxDepth = 32;
    private const int MaxObjects = 1 << 20;

    private static readonly ConcurrentDictionary<TypeModel, bool> PlainTypes = new();

    private int _objects;

    public ulong Value { get; private set; } = 1;

    /// <summary>Continues a hash with bytes and their length.</summary>
    public static ulong Append(ulong hash, ReadOnlySpan<byte> bytes)
    {
        hash = Fingerprint.Append(hash, (ulong)bytes.Length);
        foreach (var word in MemoryMarshal.Cast<byte, ulong>(bytes))
            hash = Fingerprint.Append(hash, word);
        foreach (var rest in bytes[^(bytes.Length % sizeof(ulong))..])
            hash = Fingerprint.Append(hash, rest);
        return hash;
    }

    /// <summary>Adds a part. If that returns false, the caller must add the serialized part instead.</summary>
    public bool TryAdd(object? part)
    {
        var before = Value;
        _objects = 0;
        if (TryAdd(part, TypeModel.Of(typeof(object)), MaxDepth))
            return true;
        Value = before;
        return false;
    }

    public void Add(ReadOnlySpan<byte> bytes) => Value = Append(Value, bytes);

    // Only the serializer knows whether a private or transient field is content or a cache.
    private static bool IsPlain(TypeModel model) => !KnownTypes.HasHiddenMemory(model.Type) && model.Kind switch
    {
        TypeKind.Scalar => true,
        TypeKind.Collection => model.Collection.HasCount && (model.Type.IsArray || KnownTypes.IsLibrary(model.Type)),
        TypeKind.Composite => StateMember.Of(model.Type).All(static member => member is { IsPublic: true, IsTransient: false }),
        _ => false,
    };

    private void Add(ulong word) => Value = Fingerprint.Append(Value, word);

    private bool TryAdd(object? value, TypeModel declared, int depth)
    {
        Add((ulong)(value?.GetType().TypeHandle.Value ?? 0));
        if (value is string text)
            Add(MemoryMarshal.AsBytes(text.AsSpan()));
        else if (value is byte[] bytes)
            Add(bytes);
        else if (value is ReadOnlyMemory<byte> memory)
            Add(memory.Span);
        else if (value is not null)
            return depth > 0 && ++_objects <= MaxObjects && TryAddContent(value, declared.For(value), depth - 1);
        return true;
    }

    private bool TryAddContent(object value, TypeModel model, int depth)
    {
        if (!PlainTypes.GetOrAdd(model, static model => IsPlain(model) && !ExternalReads.MayBeIn(model.Type)))
            return false;

        // A serializer copies other collections of bytes faster than they can be enumerated.
        if (model.Kind == TypeKind.Collection && model.Collection.ItemType == typeof(byte))
            return false;
        if (model.Kind == TypeKind.Collection)
        {
            foreach (var item in model.Collection.Items(value))
            {
                if (!TryAdd(item, model.Collection.Item, depth))
                    return false;
            }
        }

        foreach (var member in model.Content)
        {
            if (!TryAdd(member.Get(value), member.Model, depth))
                return false;
        }

        // The constant marks the end of a collection or object.
        Add(model.Kind == TypeKind.Scalar ? ScalarContent.Of(value).Exact : 1);
        return true;
    }
}
