using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Hosting.Sites;

namespace Akka.Smr.Hosting.Dashboard.Access;

/// <summary>
/// The open texts of groups and sites. They consist of Akka.Smr's own words, and of the names of nodes, groups, types and versions. Never
/// open a text that can quote an exception, a fault, an id or a value.
/// </summary>
internal static class StatusFields
{
    public static OpenFields All { get; } = OpenFields.None
        .Open<Failure>("error", "leader")
        .Replace<Failure>("detail", static failure =>
            failure.Detail is null ? null : $"The request has failed ({failure.Error}). {OpenFields.Hidden}")
        .Open<TokenView>("header", "token")
        .Open<StatusView>("node", "role", "leader", "version", "zone", "fault_kind")
        .Open<MemberView>("name", "address", "kind")
        .Open<OriginView>("kind", "restored_from")
        .Open<StorageView>("disk")
        .Open<ReleaseView>("version", "format_warning", "version_warning")
        .Open<UpgradeView>("notes")
        .Open<FollowView>("mode", "spares", "leaving", "move", "failover", "notes")
        .Open<SlotStatus>("member", "holder")

        // A small state can be guessed from its hash.
        .Open<DigestView>("chain", "sessions")
        .Replace<DigestView>("state", static _ => null)
        .Replace<DigestView>("digest", static view => DigestView.Of(view.Applied, view.Chain, view.Sessions, state: null).Digest)
        .Open<EntryView>("kind", "checksum")
        .Open<GroupSummary>("name", "role", "leader", "region")
        .Open<GroupView>("group", "node", "leader", "health", "summary", "region")
        .Replace<GroupView>("advice", static view => view.AdviceQuotesFaults ? OpenFields.Hidden : view.Advice)
        .Open<MemberReport>("name", "address", "kind", "becomes")
        .Open<ReplicaView>("role", "fault_kind", "zone", "leader_zone", "leader_zone_warning", "format_warning", "handler_change_warning")
        .Open<ProblemView>("member", "kind", "state", "text")
        .Open<EventView>("weight")
        .Replace<EventView>("text", static view => view.OpenText)
        .Open<RegionSummary>("name", "node", "survey")
        .Open<ProjectionView>("name", "source", "state", "runner")
        .Replace<ProjectionView>("failing_event", static _ => null)
        .Open<SiteSummary>("name", "other", "role", "detail")
        .Open<SitesView>("site", "primary", "health")
        .Replace<SitesView>("problems", static view => view.OpenProblems)
        .Open<SiteNodeStatus>("site", "name", "address")
        .Open<FollowedGroup>("group", "replicas")
        .Open<PromotionPlan>("site")
        .Open<PromotedGroup>("group");
}
