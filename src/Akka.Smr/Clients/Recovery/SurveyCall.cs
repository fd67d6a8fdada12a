using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients.Recovery;

/// <summary>To a proxy: repeat a request to several replicas until each has settled, for at most <c>request-timeout</c>.</summary>
/// <param name="Message">The request.</param>
/// <param name="Addresses">The nodes to ask.</param>
/// <param name="IsSettled">Returns true for a report after which its replica is not asked again.</param>
/// <param name="Caller">Receives the last report of each replica that answered, sorted by name.</param>
[ExtensionApi]
internal sealed record SurveyRequest(
    RecoveryRequest Message, IReadOnlyList<string> Addresses, Predicate<SurvivorReport> IsSettled, RequestCompletion Caller) : ILocalMessage
{
    /// <summary>True to ask also the replicas that the proxy knows, and the members that the reports name.</summary>
    public bool Discovers { get; init; }

    /// <summary>True to finish as soon as one replica has settled.</summary>
    public bool NeedsOnlyOne { get; init; }
}

/// <summary>Executes one <see cref="SurveyRequest"/>.</summary>
internal sealed class SurveyCall(SurveyRequest request, GroupSettings settings, IReadOnlyList<string> known, ReplicaRefs replicas)
    : ReplicaCall(request.Caller, settings, [])
{
    private readonly SortedDictionary<string, SurvivorReport?> _reports = new(StringComparer.Ordinal);

    public static Props Props(SurveyRequest request, GroupSettings settings, IReadOnlyList<string> known, ReplicaRefs replicas) =>
        Actor.Props.Create(() => new SurveyCall(request, settings, known, replicas));

    protected override void PreStart()
    {
        StartDeadlines(Settings.RequestTimeout);
        Add(request.Discovers ? request.Addresses.Concat(known) : request.Addresses);
        ScheduleRetry();
        FinishIfSettled();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SurvivorReport report:
                _reports[MemberNames.AddressOf(report.Self)] = report;
                if (request.Discovers && report.Configuration is { } configuration)
                    Add(configuration.Members.ToArray().Select(MemberNames.AddressOf));
                FinishIfSettled();
                break;
            case Signal.Retry:
                foreach (var (address, _) in _reports.Where(pair => !IsSettled(pair.Value)))
                    replicas.At(address)?.Tell(request.Message, Self);
                ScheduleRetry();
                break;
            case TimedOut:
                Finish();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override SmrResult<object?> Unanswered(string detail) => Results.Rejected(SmrRejection.NodeLeaving, detail);

    private bool IsSettled(SurvivorReport? report) => report is not null && request.IsSettled(report);

    private void Add(IEnumerable<string> addresses)
    {
        foreach (var address in addresses)
        {
            if (AddressCache.TryParse(address, out var node) && _reports.TryAdd(node.ToString(), null))
                replicas.At(node.ToString())?.Tell(request.Message, Self);
        }
    }

    private void ScheduleRetry() => Timers.StartSingleTimer(Signal.Retry, Settings.RetryInterval / 2);

    private void FinishIfSettled()
    {
        if (request.NeedsOnlyOne ? _reports.Values.Any(IsSettled) : _reports.Values.All(IsSettled))
            Finish();
    }

    private void Finish() => Finish(Results.Done(
        _reports.Values.OfType<SurvivorReport>().OrderBy(static report => MemberNames.NameOf(report.Self), StringComparer.Ordinal).ToList(),
        default));

    private enum Signal
    {
        Retry,
    }
}
