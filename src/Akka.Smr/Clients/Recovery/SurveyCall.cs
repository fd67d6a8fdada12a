using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Clients.Recovery;

/// <summary>To a proxy: repeat a request to several replicas until each has settled, for at most <c>request-timeout</c>.</summary>
/// <param name="Message">The request.</param>
/// <param name="Addresses">The nodes to ask.</param>
/// <param name="IsSettled">Returns true for a report after which its replica is not asked again.</param>
/// <param name="Caller">Receives the last report of each replica that answered, sorted by name.</param>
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
    : Survey<string>(request.Caller, settings.RetryInterval / 2, settings.RequestTimeout)
{
    private readonly SortedDictionary<string, SurvivorReport?> _reports = new(StringComparer.Ordinal);

    protected override IEnumerable<string> Awaited => _reports.Where(pair => !IsSettled(pair.Value)).Select(static pair => pair.Key);

    protected override bool IsComplete => request.NeedsOnlyOne ? _reports.Values.Any(IsSettled) : base.IsComplete;

    public static Props Props(SurveyRequest request, GroupSettings settings, IReadOnlyList<string> known, ReplicaRefs replicas) =>
        Actor.Props.Create(() => new SurveyCall(request, settings, known, replicas));

    protected override void PreStart()
    {
        Add(request.Discovers ? request.Addresses.Concat(known) : request.Addresses);
        base.PreStart();
    }

    protected override void Ask(string node) => replicas.At(node)?.Tell(request.Message, Self);

    protected override void OnReply(object message)
    {
        if (message is not SurvivorReport report)
        {
            Unhandled(message);
            return;
        }

        _reports[MemberNames.AddressOf(report.Self)] = report;
        if (request.Discovers && report.Configuration is { } configuration)
            Add(configuration.Members.ToArray().Select(MemberNames.AddressOf)).ForEach(Ask);
    }

    protected override object Conclude() =>
        _reports.Values.OfType<SurvivorReport>().OrderBy(static report => MemberNames.NameOf(report.Self), StringComparer.Ordinal).ToList();

    private bool IsSettled(SurvivorReport? report) => report is not null && request.IsSettled(report);

    /// <summary>Adds nodes to the survey, and returns those that are new.</summary>
    private List<string> Add(IEnumerable<string> addresses)
    {
        var added = new List<string>();
        foreach (var address in addresses)
        {
            if (AddressCache.TryParse(address, out var node) && _reports.TryAdd(node.ToString(), null))
                added.Add(node.ToString());
        }

        return added;
    }
}
