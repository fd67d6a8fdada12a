using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Benchmarks.Machine;

namespace Akka.Smr.Benchmarks.Aggregates;

/// <summary>Adapts the generic benchmark clients to a region by mapping each slot to an aggregate.</summary>
internal sealed class Addresser(IActorRef region) : UntypedActor
{
    public const string Name = "addresser";

    private IReadOnlyList<string> _only = [];

    public static string IdOf(int slot) => slot.ToString(System.Globalization.CultureInfo.InvariantCulture);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Write write:
                region.Forward(new ShardingEnvelope(_only.Count > 0 ? _only[write.Slot % _only.Count] : IdOf(write.Slot), write));
                break;
            case Only only:
                _only = only.Ids;
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>Spreads the slots over these aggregates from now on. With an empty list, each slot is its own aggregate again.</summary>
    internal sealed record Only(IReadOnlyList<string> Ids);
}
