using System.Text;
using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Serialization;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>A receiver follows a message's code, and not its text.</summary>
public sealed class ReasonCodeTests : ActorSystemTest
{
    private const string FullDisk = "The group rejects commands, because a disk is full.";
    private const string Backlog = "The history lags too far behind:";
    private const string NoMajority = "it would leave no live majority";
    private const string Historical = "It runs for a historical query, and delays only other such queries. Fix the handler.";
    private const string Busy = "another cut is in progress.";
    private const string NotCompared = "A restored region has not been compared with another region yet:";

    private const string WasKey = "The session's name was first used as an idempotency key, whose request may have been done. This request "
        + "was not applied. Look up that key to get its outcome, or use another name if it is a new request.";

    private const string NoLease =
        "The site's lease has ended or was not granted yet: neither the third site (akka.smr.site.lease.members) nor a majority of the "
        + "standby's nodes has renewed it, so the standby may have been promoted. This site serves again when one of them grants it.";

    private const ReasonCode OfLaterVersion = (ReasonCode)1000;

    [Fact]
    public void Text_of_a_stored_reply_gives_its_code() => Assert.Equal(
        ReasonCode.RegionNotCompared, ErrorTextAdapter.CodeOfUnavailableShard($"{NotCompared} a with b."));

    [Fact]
    public void Full_disk_and_archive_backlog_are_overloads()
    {
        AssertRecognized(ReasonCode.FullDisk, $"{FullDisk} n1 has 1 MiB free.", IsOverload);
        AssertRecognized(ReasonCode.ArchiveBacklog, $"{Backlog} 9 bytes of events are not archived.", IsOverload);
        Assert.False(IsOverload(ReasonCode.None, $"The leader n1 cannot run the command: {FullDisk} {Backlog}"));

        bool IsOverload(ReasonCode code, string text) => RejectionOf(code, text, isUnsupported: true) == SmrRejection.Overloaded;
    }

    [Fact]
    public void Session_that_was_a_key_is_invalid() =>
        AssertRecognized(ReasonCode.SessionWasKey, WasKey, (code, text) => RejectionOf(code, text) == SmrRejection.InvalidSession);

    [Fact]
    public void Command_that_may_be_accepted_later_is_not_yet_handled()
    {
        Assert.Equal(SmrRejection.NotYetHandled, RejectionOf(ReasonCode.LowFeatureLevel, "No."));
        Assert.Equal(SmrRejection.NotHandled, RejectionOf(ReasonCode.Other, "No."));
        foreach (var code in new[] { ReasonCode.UnsupportedByMember, ReasonCode.None, OfLaterVersion })
            Assert.Equal(SmrRejection.NotYetHandled, RejectionOf(code, "No.", isUnsupported: true));
    }

    [Fact]
    public void Reply_or_failure_of_a_handler_gets_no_code_from_its_text()
    {
        foreach (var kind in new[] { ReplyKind.Done, ReplyKind.Failed })
            Assert.Equal(ReasonCode.None, Sent(BatchOf(ReplyOf(kind, FullDisk))).Replies[0].Code);
    }

    [Fact]
    public void Missing_site_lease_explains_a_refusal_and_an_unknown_outcome()
    {
        foreach (var kind in new[] { ReplyKind.Refused, ReplyKind.Unknown })
        {
            AssertRecognized(
                ReasonCode.NoSiteLease, NoLease,
                (code, text) => Decide(BatchOf(ReplyOf(kind, "")) with { Fault = text, FaultCode = code }, out _).LacksSiteLease);
        }
    }

    [Fact]
    public void Change_that_leaves_no_live_majority_is_recognized()
    {
        AssertRecognized(
            ReasonCode.NoLiveMajority, $"The change was refused: {NoMajority}, so the group would stop.",
            (code, text) => Sent(new AdministrationDone(false, false, text, null) { Code = code }).Code == ReasonCode.NoLiveMajority);
        Assert.Equal(ReasonCode.Other, Sent(new AdministrationDone(false, false, $"{NoMajority} is no member.", null)).Code);
    }

    [Fact]
    public void Replica_with_a_stuck_historical_query_applies_entries()
    {
        var stuck = new GroupStatus { Group = "g", Node = "n1", Role = "Leader", Members = [], FaultKind = ReplicaFault.HandlerStuck };

        AssertRecognized(
            ReasonCode.StuckHistoricalQuery, $"A handler has not returned. {Historical}",
            (code, text) => Sent(new StatusReport(stuck with { Fault = text, FaultCode = code })).Status.AppliesEntries());
        Assert.False(Sent(new StatusReport(stuck with { Fault = Historical, FaultKind = ReplicaFault.Diverged })).Status.AppliesEntries());
    }

    [Fact]
    public void Cut_in_progress_is_recognized()
    {
        var report = new SiteReport(1, "e1", "there", new SiteState(SiteRecord.Initial("east")));

        AssertRecognized(
            ReasonCode.CutInProgress, $"The node e1 of the primary can't take a cut: {Busy}",
            (code, text) => Sent(report with { Problem = text, ProblemCode = code }).ProblemCode == ReasonCode.CutInProgress);
    }

    private static void AssertRecognized(ReasonCode code, string usualText, Func<ReasonCode, string, bool> isRecognized)
    {
        Assert.True(isRecognized(code, "Another text."));
        Assert.False(isRecognized(ReasonCode.None, usualText));
        Assert.False(isRecognized(ReasonCode.Other, usualText));
        Assert.False(isRecognized(OfLaterVersion, usualText));
    }

    private static Reply ReplyOf(ReplyKind kind, string text) => new(1, kind, default, RefusalReason.None, Encoding.UTF8.GetBytes(text));

    private static ReplyBatch BatchOf(Reply reply) => new([reply], null, null, TimeSpan.Zero);

    private SmrRejection RejectionOf(ReasonCode code, string text, bool isUnsupported = false)
    {
        Decide(BatchOf(ReplyOf(ReplyKind.Invalid, text) with { Code = code, IsUnsupportedByMember = isUnsupported }), out var result);
        Assert.Equal((SmrOutcome.Rejected, text), (result.Outcome, result.Detail));
        return result.Rejection;
    }

    private PendingRequest Decide(ReplyBatch batch, out SmrResult<object?> result)
    {
        var request = new PendingRequest(1, TimeSpan.Zero, "command", MessageKind.Command, caller: null) { Kind = RequestKind.OwnSession };
        request.SetBody(new byte[request.SessionHeaderBytes + 1]);
        var received = Sent(batch);
        RetryDecision.Decide(request, received.Replies[0], received, static (_, _) => "command", out result);
        return request;
    }

    private T Sent<T>(T message)
        where T : notnull
    {
        var serializer = new SmrSerializer((ExtendedActorSystem)Sys);
        return (T)serializer.FromBinary(serializer.ToBinary(message), serializer.Manifest(message));
    }
}
