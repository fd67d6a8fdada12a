namespace Akka.Smr.Simulation.Explorer;

/// <summary>The kinds of action in the model.</summary>
internal enum ActionKind : byte
{
    Deliver,
    Drop,
    Duplicate,
    Persist,
    Ship,
    Timeout,
    Heartbeat,
    Age,
    Crash,
    CrashAfterWrite,
    FailWrite,
    FailWriteLanded,
    Propose,
    Read,
    Transfer,
    Change,
    Wipe,
    Hint,
    Corrupt,
}

/// <summary>One action.</summary>
/// <param name="Kind">The kind of action.</param>
/// <param name="Slot">The affected member, or the sender.</param>
/// <param name="Other">The receiver, the target of a transfer, or the index of a membership change.</param>
/// <param name="Position">The position of the message on its link.</param>
internal readonly record struct ExplorerAction(ActionKind Kind, int Slot, int Other = 0, int Position = 0)
{
    public override string ToString() => Kind switch
    {
        ActionKind.Deliver or ActionKind.Drop or ActionKind.Duplicate =>
            $"{Kind} {SmallWorld.NameOf(Slot)}->{SmallWorld.NameOf(Other)} {Position}",
        ActionKind.Ship or ActionKind.Transfer or ActionKind.Hint => $"{Kind} {SmallWorld.NameOf(Slot)}->{SmallWorld.NameOf(Other)}",
        ActionKind.Change => $"{Kind} {SmallWorld.NameOf(Slot)} {Other}",
        _ => $"{Kind} {SmallWorld.NameOf(Slot)}",
    };
}
