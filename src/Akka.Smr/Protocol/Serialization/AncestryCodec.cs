using Akka.Smr.Protocol.Records;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes a <see cref="LogAncestry"/>, which is part of backups and of several messages.</summary>
internal static class AncestryCodec
{
    public static Proto.LogAncestry ToProto(LogAncestry ancestry) => new()
    {
        Lineage = { ancestry.Lineage.Starts.ToArray().Select(CoreMessages.ToProto) },
        Gaps = { ancestry.Forks.Select(ToProto) },
        Events = (uint)ancestry.Events,
    };

    public static LogAncestry Read(ReadOnlyMemory<byte> bytes) => ToCore(Proto.LogAncestry.Parser.Read(bytes));

    public static LogAncestry ToCore(Proto.LogAncestry message) =>
        new(CoreMessages.ToLineage(message.Lineage), [.. message.Gaps.Select(ToCore)])
        {
            Events = (EventCoverage)Small(message.Events, (int)EventCoverage.Complete),
        };

    private static Proto.IndexGap ToProto(Fork fork) => new()
    {
        After = fork.Gap.After,
        UpTo = fork.Gap.UpTo,
        Term = fork.Gap.AfterTerm,
        Earlier = fork.Earlier == default ? null : fork.Earlier.ToProto(),
        IsMerged = fork.IsMerged,
        Kept = fork.Kept is { } kept ? ToProto(kept) : null,
    };

    private static Proto.KeptLog ToProto(KeptLog kept) => new()
    {
        Terms = { kept.Terms.Starts.ToArray().Select(CoreMessages.ToProto) },
        Committed = kept.Committed,
        PromotedSite = kept.PromotedSite,
        HasLostEvents = kept.HasLostEvents,
    };

    private static Fork ToCore(Proto.IndexGap gap) =>
        new(gap.Earlier.ToCore(), new RestoreIndexGap(gap.After, gap.UpTo) { AfterTerm = gap.Term })
        {
            IsMerged = gap.IsMerged,
            Kept = gap.Kept is { } kept ? ToCore(kept) : null,
        };

    private static KeptLog ToCore(Proto.KeptLog kept) => new(CoreMessages.ToLineage(kept.Terms), Count(kept.Committed))
    {
        PromotedSite = kept.PromotedSite,
        HasLostEvents = kept.HasLostEvents,
    };
}
