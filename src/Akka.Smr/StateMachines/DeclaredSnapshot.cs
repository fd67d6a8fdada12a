using Akka.Smr.Values.Code;

namespace Akka.Smr.StateMachines;

/// <summary>Converts the user's state to snapshot objects and back.</summary>
internal abstract class DeclaredSnapshot
{
    /// <summary>The declared type of each object.</summary>
    public abstract Type PartType { get; }

    /// <summary>Captures the current state. Parts are serialized lazily, so that a state in parts is never in memory twice.</summary>
    public abstract IEnumerable<byte[]> Take(Func<object?, byte[]> encode);

    /// <summary>Like <see cref="Take"/>, but also tells whether commands may run while the parts are enumerated.</summary>
    public virtual (IEnumerable<byte[]> Parts, bool IsStable) TakeView(
        Func<object?, byte[]> encode, StableView? proof, Predicate<object?> encodingMayReadState) => (Take(encode), true);

    /// <summary>Like <see cref="Take"/>, but also returns each object. An object is valid only until the next one is taken.</summary>
    public IEnumerable<(object? Part, byte[] Bytes)> TakeWithOriginals(Func<object?, byte[]> encode)
    {
        object? current = null;
        return Take(part => encode(current = part)).Select(bytes => (current, bytes));
    }

    /// <summary>Begins a restore, which replaces the entire current state.</summary>
    public abstract void BeginRestore();

    /// <summary>Restores the next object, in the order in which the objects were taken.</summary>
    public abstract void Restore(object? part);

    /// <summary>Ends the restore after the last object.</summary>
    public abstract void EndRestore();

    protected static T As<T>(object? part)
    {
        if (part is T typed)
            return typed;
        if (part is null && default(T) is null)
            return default!;
        throw new InvalidDataException($"The snapshot holds {part?.GetType().ToString() ?? "nothing"} where {typeof(T)} is expected.");
    }
}

/// <summary>A snapshot that consists of one object. It is serialized immediately, because it may share data with the live state.</summary>
internal sealed class WholeSnapshot<T>(Func<T> take, Action<T> restore) : DeclaredSnapshot
{
    private int _restored;

    public override Type PartType => typeof(T);

    public override IEnumerable<byte[]> Take(Func<object?, byte[]> encode) => [encode(take())];

    public override void BeginRestore() => _restored = 0;

    public override void Restore(object? part)
    {
        if (++_restored > 1)
            throw new InvalidDataException(
                "The snapshot holds more than one object, but exactly one is expected. "
                + "The state machine's Snapshot declaration may have changed.");
        restore(As<T>(part));
    }

    public override void EndRestore()
    {
        if (_restored == 0)
            throw new InvalidDataException(
                "The snapshot holds no object, but exactly one is expected. The state machine's Snapshot declaration may have changed.");
    }
}

/// <summary>A snapshot that consists of a sequence of parts.</summary>
internal sealed class SnapshotInParts<TPart>(Func<IEnumerable<TPart>> take, Action clear, Action<TPart> restore) : DeclaredSnapshot
{
    public override Type PartType => typeof(TPart);

    /// <summary>True if the state machine guarantees that no command changes the sequence or its parts.</summary>
    public bool IsStable { get; init; }

    public override IEnumerable<byte[]> Take(Func<object?, byte[]> encode) => Encode(take(), encode).Parts;

    public override (IEnumerable<byte[]> Parts, bool IsStable) TakeView(
        Func<object?, byte[]> encode, StableView? proof, Predicate<object?> encodingMayReadState)
    {
        var view = take();
        var stable = IsStable ? view : proof?.Begin(view);
        var (parts, first) = Encode(stable ?? view, encode);
        return (parts, IsStable || (stable is not null && !encodingMayReadState(first)));
    }

    public override void BeginRestore() => clear();

    public override void Restore(object? part) => restore(As<TPart>(part));

    public override void EndRestore()
    {
    }

    private static (IEnumerable<byte[]> Parts, object? First) Encode(IEnumerable<TPart> view, Func<object?, byte[]> encode)
    {
        // Advance the enumerator now: a user's iterator reads its fields only on the first MoveNext.
        var parts = view.GetEnumerator();
        var isMore = parts.MoveNext();
        return (EncodeRemaining(parts, isMore, encode), isMore ? parts.Current : null);
    }

    private static IEnumerable<byte[]> EncodeRemaining(IEnumerator<TPart> parts, bool isMore, Func<object?, byte[]> encode)
    {
        using (parts)
        {
            for (; isMore; isMore = parts.MoveNext())
                yield return encode(parts.Current);
        }
    }
}
