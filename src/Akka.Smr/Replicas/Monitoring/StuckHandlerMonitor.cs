using Akka.Actor;
using Akka.Event;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.StateMachines.Pipeline;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.Replicas.Monitoring;

/// <summary>
/// Handles the watchdog's reports about the state machine and its copy for historical queries. The replica is unhealthy while a handler is
/// stuck, but it keeps voting and storing entries. If a new state machine would not run that handler again, the incarnation is ended.
/// </summary>
internal sealed class StuckHandlerMonitor(IReplicaIncarnation incarnation, IActorRef machine, DecisionSwitch decisions) : ReplicaComponent
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly ReplicaContext _host = incarnation.Host;
    private Incident? _live;
    private Incident? _historical;
    private bool _isHandingOver;

    public override void Register(ComponentRoutes routes)
    {
        routes.From<HandlerStuck>(machine, OnStuck);
        routes.From<HandlerReturned>(machine, _ => OnReturned());
    }

    /// <summary>Handles a report about the copy that runs a historical query.</summary>
    public void OnHistoricalStuck(HandlerStuck stuck)
    {
        _historical = Report(_historical, stuck, "It runs for a historical query, and delays only other such queries. Fix the handler.");
        UpdateHealth();
    }

    /// <summary>Called when the copy's handler has returned, or the copy has been abandoned.</summary>
    public void OnHistoricalEnded()
    {
        _historical = null;
        UpdateHealth();
    }

    /// <summary>Handles a report about the state machine.</summary>
    private void OnStuck(HandlerStuck stuck)
    {
        if (stuck.IsReadOnly && stuck.Duration >= _host.Settings.StuckHandlerTimeout)
        {
            Restart(stuck.Describe());
            return;
        }

        if (stuck.Token is PendingCommand command && stuck.Duration >= _host.Settings.StuckHandlerTimeout && !_isHandingOver)
            HandOver(command, stuck);
        _live = Report(_live, stuck, $"This replica applies no entries and answers no queries until it returns. {RemedyFor(stuck)}");
        UpdateHealth();
    }

    /// <summary>Ends the incarnation, and abandons its state machine.</summary>
    private void Restart(string stuck) => incarnation.End(
        ReplicaFault.HandlerStuck,
        $"{stuck}. The replica restarts with a new state machine, and nothing is lost. "
        + "The handler keeps its thread until it returns or the process ends. Fix the handler.");

    private void OnReturned()
    {
        if (_live is { } incident)
            _host.Log.Warning(
                "Group {0}, member {1}: the slow handler of {2} has returned, and the state machine continues.",
                _host.Settings.Name, _host.Settings.NodeName, incident.MessageType);
        _live = null;
        UpdateHealth();
    }

    /// <summary>Fails the stuck command and transfers leadership. The restart waits until that has had time to complete.</summary>
    private void HandOver(PendingCommand command, HandlerStuck stuck)
    {
        _isHandingOver = true;
        var description = stuck.Describe();
        incarnation.Schedule(this, _host.Settings.Raft.ElectionTimeoutMin, () => Restart(description));
        decisions.FailStuck(command, $"{stuck.Describe()}. The command was abandoned, and had no effect; see stuck-handler-timeout.");
        if (incarnation.Role == RoleKind.Leader)
            incarnation.Step(Input.TransferRequested(incarnation.NextNumber(), MemberId.None));
    }

    private string RemedyFor(HandlerStuck stuck) => stuck switch
    {
        { IsReadOnly: true } => FormattableString.Invariant(
            $"It restarts after stuck-handler-timeout, {_host.Settings.StuckHandlerTimeout.TotalSeconds:0.#} s. Fix the handler."),
        { Kind: HandlerKind.Digest } => "If it never returns, restart the node.",
        { Kind: HandlerKind.Decision } => FormattableString.Invariant(
            $"The command fails after stuck-handler-timeout, {_host.Settings.StuckHandlerTimeout.TotalSeconds:0.#} s. Fix the handler."),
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

    private void UpdateHealth() => _host.Health.SetStuckHandler((_live ?? _historical)?.Detail, isHistorical: _live is null);

    /// <summary>A stuck handler, with its duration at the time of the last log line.</summary>
    private sealed record Incident(Type MessageType, string Detail, TimeSpan LoggedAt);
}
