using Akka.Event;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.Replicas;

/// <summary>
/// Handles the watchdog's reports about the state machine and its copy for historical queries. The replica is unhealthy while a handler is
/// stuck, but it keeps voting and storing entries. If a new state machine would not run that handler again, the incarnation is ended.
/// </summary>
internal sealed class StuckHandlerMonitor(IReplicaIncarnation incarnation)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly ReplicaContext _host = incarnation.Host;
    private Incident? _live;
    private Incident? _historical;

    /// <summary>Handles a report about the state machine.</summary>
    public void OnStuck(HandlerStuck stuck)
    {
        if (stuck.IsReadOnly && stuck.Duration >= _host.Settings.StuckHandlerTimeout)
        {
            incarnation.End(
                ReplicaFault.HandlerStuck,
                $"{stuck.Describe()}. The replica restarts with a new state machine, and nothing is lost. "
                + "The handler keeps its thread until it returns or the process ends. Fix the handler.");
            return;
        }

        _live = Report(_live, stuck, $"This replica applies no entries and answers no queries until it returns. {RemedyFor(stuck)}");
        UpdateHealth();
    }

    /// <summary>Handles a report about the copy that runs a historical query.</summary>
    public void OnHistoricalStuck(HandlerStuck stuck)
    {
        _historical = Report(_historical, stuck, "It runs for a historical query, and delays only other such queries. Fix the handler.");
        UpdateHealth();
    }

    public void OnReturned()
    {
        if (_live is { } incident)
            _host.Log.Warning(
                "Group {0}, member {1}: the slow handler of {2} has returned, and the state machine continues.",
                _host.Settings.Name, _host.Settings.NodeName, incident.MessageType);
        _live = null;
        UpdateHealth();
    }

    /// <summary>Called when the copy's handler has returned, or the copy has been abandoned.</summary>
    public void OnHistoricalEnded()
    {
        _historical = null;
        UpdateHealth();
    }

    private string RemedyFor(HandlerStuck stuck) => stuck switch
    {
        { IsReadOnly: true } => FormattableString.Invariant(
            $"It restarts after stuck-handler-timeout, {_host.Settings.StuckHandlerTimeout.TotalSeconds:0.#} s. Fix the handler."),
        { Kind: HandlerKind.Decision } => "The command is not in the log. Fix the handler.",
        _ => "A restart would run the same code again, so if it never returns, only corrected code helps: deploy it to all members.",
    };

    private Incident Report(Incident? earlier, HandlerStuck stuck, string remedy)
    {
        var detail = $"{stuck.Describe()}. {remedy}";
        if (earlier is not null && stuck.Duration < earlier.LoggedAt + LogInterval)
            return earlier with { Detail = detail };
        _host.Log.Error("Group {0}, member {1} has a stuck handler: {2}", _host.Settings.Name, _host.Settings.NodeName, detail);
        return new Incident(stuck.MessageType, detail, stuck.Duration);
    }

    private void UpdateHealth() => _host.Health.SetStuckHandler((_live ?? _historical)?.Detail);

    /// <summary>A stuck handler, with its duration at the time of the last log line.</summary>
    private sealed record Incident(Type MessageType, string Detail, TimeSpan LoggedAt);
}
