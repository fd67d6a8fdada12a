namespace Akka.Smr.TestKit.Loop;

/// <summary>An event that the loop executes at its due time, such as a timer, a delivery or a disk response.</summary>
/// <param name="kind">The event's kind in the trace.</param>
/// <param name="owner">
/// The process that the event belongs to. The event waits while the process is paused and is dropped when it dies.
/// </param>
internal abstract class LoopEvent(TraceKind kind, Incarnation? owner)
{
    public virtual TraceKind Kind { get; } = kind;

    public virtual Incarnation? Owner { get; } = owner;

    /// <summary>Distinguishes this event from others in the trace's hash.</summary>
    public abstract ulong Detail { get; }

    /// <summary>The event's description in the trace.</summary>
    public abstract string Name { get; }

    public abstract void Execute();
}

/// <summary>An event that invokes a delegate.</summary>
internal sealed class Callback(TraceKind kind, Incarnation? owner, string name, ulong detail, Action call) : LoopEvent(kind, owner)
{
    public override ulong Detail => detail ^ StableHash.Of(name);

    public override string Name => name;

    public override void Execute() => call();
}

/// <summary>A turn that its thread starts late, so that timers and frames can overtake it.</summary>
internal sealed class LateTurn(Turn turn) : LoopEvent(TraceKind.Run, turn.Owner)
{
    public override ulong Detail => turn.Priority;

    public override string Name => "a late thread";

    public override void Execute() => turn.Work.Run();
}
