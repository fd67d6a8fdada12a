namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>The names under which the oracle reports violations.</summary>
internal static class Violations
{
    public const string LostWrite = "acknowledged write is lost";
    public const string AppliedTwice = "write took effect twice";
    public const string RefusedButApplied = "refused write took effect";
    public const string RetryDiffers = "retry got another result";
    public const string NotSerializable = "history is not strictly serializable";
    public const string ImpossibleRead = "read shows a state of no history";
    public const string Stamp = "read at a stamp is wrong";
    public const string Token = "token has changed its meaning";
    public const string EffectOrder = "ordered effect has overtaken its predecessor";
    public const string ScheduledWork = "timer or effect is lost or has no cause";
    public const string Reader = "reader missed or repeated events";
    public const string Metadata = "event has the wrong metadata";
    public const string Failure = "failure has the wrong kind or value";
    public const string Order = "requests were reordered";
    public const string EventOrder = "projection got events in the wrong order";
    public const string Erasure = "erased data remains";
    public const string Rebuild = "rebuild is wrong";
    public const string Ended = "ended aggregate affects its successor";
    public const string DroppedWork = "work is dropped unseen";
    public const string Coordination = "lock, session or watch is wrong";
    public const string UnexpectedError = "client got an unexpected error";
    public const string Unavailable = "workload does not finish";
    public const string Vacuous = "run proves nothing";
}
