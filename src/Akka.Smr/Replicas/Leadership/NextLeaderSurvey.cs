using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Leadership;

/// <summary>
/// Finds a member that has applied its log, before the leader transfers leadership. The core knows only what a member has stored, and a
/// leader that is still replaying answers no command. The members are asked for their status, which every version reports.
/// </summary>
internal sealed class NextLeaderSurvey(IReplicaIncarnation incarnation, CodeComparison codes) : ReplicaComponent
{
    // The members have this many heartbeat intervals to answer.
    private const int Patience = 5;

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<Search> _searches = [];

    /// <summary>Raised for every status that another member sends.</summary>
    public event Action<GroupStatus>? StatusReceived;

    public override void Register(ComponentRoutes routes) =>
        routes.On<StatusReport>(report => OnStatus(report.Status), when: report => report.Status.Group == _host.Settings.Name);

    /// <summary>Finds a fit member, and reports its name, or null if there is none.</summary>
    /// <param name="preferred">The name of the member to choose if it is fit; empty for no preference.</param>
    /// <param name="isOnlyChoice">True if no other member will do.</param>
    /// <param name="onFound">Called exactly once, at the latest when the incarnation ends.</param>
    /// <param name="needsBetterStorage">True if the member's storage must be better than the leader's, and not just as good.</param>
    public void Find(string preferred, bool isOnlyChoice, Action<string?> onFound, bool needsBetterStorage = false)
    {
        var core = incarnation.Core;
        List<Member> candidates =
        [
            .. from member in core.Configuration?.Members.ToArray() ?? []
               let isPreferred = MemberNames.NameOf(member) == preferred
               where member is { IsIncomingVoter: true, IsWitness: false } && member.Identity != core.Self
                   && (isPreferred || !isOnlyChoice) && (core.IsAsleep || core.IsLive(member.Identity))
               orderby isPreferred descending, core.MatchOf(member.Identity).Value descending, member.Priority descending
               select member,
        ];

        // A leader that must leave accepts a next leader with other code or worse storage, if there is no other.
        var mustLeave = !isOnlyChoice && !needsBetterStorage;
        foreach (var member in candidates)
            codes.Ask(member.Identity);
        Start(
            candidates,
            search => onFound(search.Candidates.Find(search.Fit.Contains) ?? FallbackOf(search)),
            needsBetterStorage,
            isOnlyChoice);

        string? FallbackOf(Search search) =>
            mustLeave ? candidates.Select(MemberNames.NameOf).FirstOrDefault(search.WithOtherCode.Contains) ?? search.Impaired : null;
    }

    /// <summary>Reports true if the named voter answers that it has not applied its log. The core judges everything else.</summary>
    public void CheckReplaying(string name, Action<bool> onChecked) => Start(
        [
            .. (incarnation.Core.Configuration?.Members.ToArray() ?? []).Where(member => member is { IsVoter: true, IsWitness: false }
                && member.Identity != incarnation.Core.Self && MemberNames.NameOf(member) == name),
        ],
        search => onChecked(search.Replaying.Contains(name)));

    /// <summary>Called when the incarnation ends.</summary>
    public override void Stop()
    {
        foreach (var search in _searches.ToArray())
            End(search);
    }

    /// <summary>Records an answer. A search ends when its best remaining candidate is fit, or when none remains.</summary>
    private void OnStatus(GroupStatus status)
    {
        StatusReceived?.Invoke(status);
        var (own, other) = (_host.Health.Storage.Impairment, status.Storage?.Impairment ?? 0);
        var lags = status.IsReplaying
            || LogLag.Exceeds(incarnation, new LogIndex(Math.Max(0, status.AppliedIndex)), _host.Settings.Raft.ElectionTimeoutMin);
        var isLeaving = status.Moves is { Departure: not Model.DepartureStage.Staying };
        var isFit = status.IsHealthy && !lags && status.Term == incarnation.Core.Term.Value && !isLeaving;
        var member = Array.Find(incarnation.Core.Configuration?.Members.ToArray() ?? [], one => MemberNames.NameOf(one) == status.Node);
        var hasOtherCode = member is not null && !codes.AllowsTransferTo(member.Identity);
        foreach (var search in _searches.ToArray())
        {
            if (lags && status.FaultKind is ReplicaFault.None or ReplicaFault.HandlerStuck)
                search.Replaying.Add(status.Node);
            if (isFit && other > own && search.Candidates.Contains(status.Node))
                search.Impaired ??= status.Node;
            if (isFit && hasOtherCode && other <= own)
                search.WithOtherCode.Add(status.Node);

            // A region's plan keeps preferring a slot while its holder shuts down.
            var isAvoided = search.IsOnlyChoice && status.Following is { IsLeaving: true };
            if (isFit && !isAvoided && (search.NeedsBetterStorage ? other < own : other <= own && !hasOtherCode))
                search.Fit.Add(status.Node);
            else
                search.Candidates.Remove(status.Node);
            if (search.Candidates.Count == 0 || search.Fit.Contains(search.Candidates[0]))
                End(search);
        }
    }

    /// <summary>Ends a search with the answers that it has.</summary>
    private void End(Search search)
    {
        if (!_searches.Remove(search))
            return;
        _host.Timers.Cancel(search);
        search.OnEnded(search);
    }

    private void Start(List<Member> candidates, Action<Search> onEnded, bool needsBetterStorage = false, bool isOnlyChoice = false)
    {
        var search = new Search(candidates.ConvertAll(MemberNames.NameOf), onEnded)
        {
            NeedsBetterStorage = needsBetterStorage,
            IsOnlyChoice = isOnlyChoice,
        };
        _searches.Add(search);
        incarnation.Schedule(search, Patience * _host.Settings.Raft.HeartbeatInterval, () => End(search));
        foreach (var member in candidates)
            _host.Peers.Tell(member.Identity, GetStatus.Instance, _host.Me);
        if (candidates.Count == 0)
            End(search);
    }

    /// <summary>One search, with its candidates from best to worst.</summary>
    private sealed class Search(List<string> candidates, Action<Search> onEnded)
    {
        public List<string> Candidates => candidates;

        public bool NeedsBetterStorage { get; init; }

        public bool IsOnlyChoice { get; init; }

        /// <summary>A member that is fit except for its storage.</summary>
        public string? Impaired { get; set; }

        /// <summary>The members that are fit, except that they would pass leadership back; see <see cref="CodeComparison"/>.</summary>
        public HashSet<string> WithOtherCode { get; } = new(StringComparer.Ordinal);

        public HashSet<string> Fit { get; } = new(StringComparer.Ordinal);

        public HashSet<string> Replaying { get; } = new(StringComparer.Ordinal);

        public Action<Search> OnEnded => onEnded;
    }
}
