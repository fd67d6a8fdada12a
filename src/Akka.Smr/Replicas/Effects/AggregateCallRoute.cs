using Akka.Actor;
using Akka.Smr.Calls;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>
/// The handler of <see cref="AggregateCall"/>, which every group has. Only the package of aggregates can send such a call, and it may start
/// its first region after the group.
/// </summary>
[ExtensionApi]
internal sealed class AggregateCallRoute : IExtension
{
    // An attempt is only a request, and its target refuses an overload. The default would limit a shard to 16 calls for each commit.
    private const int MaxConcurrent = 256;

    private volatile Func<EffectCall, CancellationToken, Task<object?>>? _send;

    /// <summary>The route. It never gives up, because the caller could not know whether the command was applied.</summary>
    public EffectRoute Route => new(typeof(AggregateCall), Send)
    {
        GivesUp = false,
        PartnerOf = static call => ((AggregateCall)call).Region,
        Limits = new EffectLimits { MaxConcurrent = MaxConcurrent },
    };

    public static AggregateCallRoute Of(ActorSystem system) => PerSystem.Get(system, static _ => new AggregateCallRoute());

    /// <summary>Sets the function that makes one attempt, and returns its <see cref="CommandAnswered"/>.</summary>
    public void SendWith(Func<EffectCall, CancellationToken, Task<object?>> send) => _send = send;

    private Task<object?> Send(EffectCall effect, CancellationToken cancellationToken) => _send is { } send
        ? send(effect, cancellationToken)
        : throw new InvalidOperationException(
            $"The region \"{((AggregateCall)effect.Message).Region}\" was not started on this node: call StartAggregates or "
            + "StartAggregatesProxy.");
}
