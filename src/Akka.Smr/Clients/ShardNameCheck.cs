using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Clients;

/// <summary>
/// Detects that a shard answers under the name of a group outside regions. A group with a replica on this node stops using that address. A
/// proxy without one only warns, because an application may start a proxy of a shard to administer it.
/// </summary>
internal sealed class ShardNameCheck(GroupSettings settings, ProxyRouting routing, ILoggingAdapter log)
{
    private string? _conflict;

    public static string Describe(string group, string region) =>
        $"The group \"{group}\" has the name of a shard or the coordinator group of the region \"{region}\". Send messages for aggregates "
        + $"to the region, and give a group of your own another name, such as \"{group.Replace('.', '-')}\".";

    /// <summary>Returns false if the proxy must ignore a description.</summary>
    public bool Admits(GroupDescription description, IActorRef sender)
    {
        if (settings.Region.Length > 0 || description.Region.Length == 0)
            return true;
        if (_conflict is null)
            log.Warning("{0}", _conflict = Describe(settings.Name, description.Region));
        if (routing.IsOutsideRegions)
            routing.Exclude([.. routing.Finder.Excluded.Union([sender.Path.Address.ToString()])]);
        return !routing.IsOutsideRegions;
    }

    /// <summary>Adds the conflict to a rejection.</summary>
    public SmrResult<object?> Explain(in SmrResult<object?> result) =>
        _conflict is not null && result is { Outcome: SmrOutcome.Rejected, Rejection: not SmrRejection.KeyReused }
            ? Results.Rejected(result.Rejection, $"{_conflict} {result.Detail}", routing.LeaderName, result.RetryAfter)
            : result;
}
