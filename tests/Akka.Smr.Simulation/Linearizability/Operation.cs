namespace Akka.Smr.Simulation.Linearizability;

/// <summary>The operations of the store.</summary>
internal enum OperationKind : byte
{
    /// <summary>Read the value.</summary>
    Get,

    /// <summary>Replace the value.</summary>
    Put,

    /// <summary>Extend the value; the reply is the new value.</summary>
    Append,

    /// <summary>Replace the value if it is the one expected; the reply says whether it was.</summary>
    CompareAndSet,
}

/// <summary>
/// One operation of one client on one key, as the client saw it. Values are numbers: an append chains its argument into the
/// value as a hash does, so that every order of appends gives a value of its own.
/// </summary>
internal sealed class Operation : Call<ulong>
{
    /// <summary>The kind of operation.</summary>
    public required OperationKind Kind { get; init; }

    /// <summary>The key.</summary>
    public required int Key { get; init; }

    /// <summary>The value to put, append or set.</summary>
    public ulong Argument { get; init; }

    /// <summary>What a compare-and-set expects.</summary>
    public ulong Expected { get; init; }

    /// <summary>The reply.</summary>
    public ulong Result { get; set; }

    /// <inheritdoc />
    public override bool IsRead => Kind == OperationKind.Get;

    /// <inheritdoc />
    public override bool IsBlind => Kind == OperationKind.Put;

    /// <inheritdoc />
    public override bool Allows(ulong state, out ulong next) => Register.Allows(this, state, out next);

    /// <inheritdoc />
    public override string ToString() =>
        $"[{InvokedAt}-{(Outcome == Outcome.Done ? ReturnedAt : "?")}] #{Id} {Kind} key {Key} argument {Argument:x} expected {Expected:x} "
        + $"-> {(Outcome == Outcome.Done ? Result.ToString("x", null) : Outcome.ToString())}";
}
