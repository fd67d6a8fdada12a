using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>
/// The greatest stamp that an actor system has applied, read or received. Commands and replies carry it, and a shard's leader issues only
/// greater stamps. So a command's stamp exceeds those of its causes, whatever the clocks show. Thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class SeenStamp : IExtension
{
    // A greater value would leave no room for later stamps, which must be valid times.
    private static readonly long Limit = new DateTime(9000, 1, 1, 0, 0, 0, DateTimeKind.Utc).Ticks;

    private long _value;

    /// <summary>The stamp in UTC ticks; zero for none.</summary>
    public long Value => Volatile.Read(ref _value);

    public static SeenStamp Of(ActorSystem system) => PerSystem.Get(system, static _ => new SeenStamp());

    public void Observe(long stamp)
    {
        var known = Value;
        while (stamp > known && stamp < Limit)
            known = Interlocked.CompareExchange(ref _value, stamp, known) is var found && found == known ? stamp : found;
    }
}
