using Akka.Smr.Node.Backups;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Retries;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Backups.CallingApplication;

namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>Backups and restores of regions and actors that call each other. Runs on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CallBackupTests : IDisposable
{
    private readonly BackupFolder _folder = new();

    private string First => $"{_folder.Path}/first.backup";

    private string Second => $"{_folder.Path}/second.backup";

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Senders)]
    [InlineData(Inboxes)]
    public void Resume_is_refused_until_the_loss_is_accepted_if_one_backup_is_older(string older) => SimulatedWorld.Run(1, world =>
    {
        var application = new CallingApplication(world);
        application.Call(Senders, new Send());
        application.Backup(older, First);
        application.Call(Senders, new Send(Ends: true));
        application.Backup(older == Senders ? Inboxes : Senders, Second);

        application.Restart(n1: older == Senders ? First : Second, n2: older == Senders ? Second : First);

        Assert.All([Senders, Inboxes], region => AssertRefused($"{older}.1 lacks its part of calls", application.Resume(region)));
        Assert.True(application.Await(application.On().Region(Senders).ResumeWithPartialTransactions()).IsDone);
        Assert.True(application.Resume(Inboxes).IsDone);

        // The accepted loss does not stop a later restore from one file.
        application.Call(Senders, new Send());
        application.Backup(Inboxes, First);
        application.Restart(n1: First, n2: First);
        Assert.All([Senders, Inboxes], region => Assert.Null(application.Resume(region).Detail));
    });

    [Fact]
    public void Later_call_does_not_hide_the_loss_of_a_target_that_is_restored_alone() => SimulatedWorld.Run(2, world =>
    {
        var application = new CallingApplication(world);
        application.Backup(Inboxes, First);
        application.Call(Senders, new Send());
        application.Await(application.On().Client($"{Senders}.1").TakeSnapshot()).ValueOrThrow();
        application.Restart(n2: First);

        application.Call(Senders, new Send());

        Assert.Equal(1, application.Letters());
        AssertRefused("inboxes.1 lacks its part of calls with the region \"senders\"", application.Resume(Inboxes));
    });

    [Fact]
    public void Caller_that_is_restored_alone_resumes_if_the_lost_call_was_pending() => SimulatedWorld.Run(3, world =>
    {
        var application = new CallingApplication(world);
        application.Call(Senders, new Send());
        application.Backup(Senders, First);
        application.Restart(n1: First);

        // The call waits for the resume, so it is pending in the second backup.
        application.Call(Senders, new Send());
        application.Backup(Senders, Second);
        Assert.Null(application.Resume(Senders).Detail);
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(2, application.Letters());
        application.Restart(n1: Second);

        Assert.Null(application.Resume(Senders).Detail);
        application.Call(Senders, new Send());
        Assert.Equal(3, application.Letters());
    });

    [Fact]
    public void Regions_are_backed_up_together_from_their_first_call_under_the_hold_unless_one_is_down() => SimulatedWorld.Run(4, world =>
    {
        var application = new CallingApplication(world, "akka.smr-upgrade.hold-feature-level = 10");
        Assert.Equal([Senders], application.Backup(Senders, First).Regions);

        application.Call(Senders, new Send(Ends: true));

        Assert.Equal([Senders, Inboxes], application.Backup(Senders, First).Regions);
        Assert.Equal([Inboxes, Senders], application.Backup(Inboxes, First).Regions);
        Assert.Equal([Spare], application.Backup(Spare, First).Regions);
        world["n2"].Kill();
        Assert.Equal([Inboxes], application.Backup(Senders, First).Omitted);
    });

    [Fact]
    public void Scheduled_backup_of_one_region_restores_both_while_calls_go_on() => SimulatedWorld.Run(8, world =>
    {
        var application = new CallingApplication(
            world, $"akka.smr.regions.{Inboxes}.group.backup {{ directory = \"{_folder.Path}\", interval = 5 s }}");
        for (var i = 0; i < 4; i++)
            application.Call(Senders, new Send());
        var newest = Directory.GetFiles(_folder.Path, "*.backup").Max(StringComparer.Ordinal)!;
        File.Copy(newest, First);
        Assert.Equal([Inboxes, Senders], SmrBackups.Verify(First).Regions);

        application.Restart(n1: First, n2: First);

        Assert.All([Senders, Inboxes], region => Assert.Null(application.Resume(region).Detail));
        Assert.InRange(application.Letters(), 1, 4);
    });

    [Fact]
    public void Target_is_backed_up_on_a_node_without_its_caller_and_resumes_on_one_with_both() => SimulatedWorld.Run(5, world =>
    {
        var application = new CallingApplication(world, absent: $"n2 {Senders}");
        application.Call(Senders, new Send());

        Assert.Equal([Senders], application.Backup(Inboxes, First, "n2").Omitted);

        application.Restart(n2: First);
        AssertRefused("It shares calls with the region \"senders\"", application.Resume(Inboxes, "n2"));
        Assert.Null(application.Resume(Inboxes).Detail);
    });

    [Fact]
    public void Region_that_was_called_is_no_longer_needed_once_it_is_retired() => SimulatedWorld.Run(6, world =>
    {
        var application = new CallingApplication(world);
        application.Call(Senders, new Send());
        application.Absent = [$"n1 {Inboxes}", $"n2 {Inboxes}"];
        application.Restart();
        Assert.Equal([Inboxes], application.Backup(Senders, First).Omitted);
        Assert.Contains("RetireRegion", Assert.Single(application.EraseAndPurge(Senders, "ann").Remaining), StringComparison.Ordinal);

        Assert.Equal([Senders], application.Await(application.On().RetireRegion(Inboxes)).Value);

        Assert.Empty(application.EraseAndPurge(Senders, "ann").Remaining);
        Assert.Empty(application.Backup(Senders, First).Omitted);
        application.Restart(n1: First);
        Assert.Null(application.Resume(Senders).Detail);
    });

    [Fact]
    public void Actor_and_its_target_resume_only_from_one_backup() => SimulatedWorld.Run(7, world =>
    {
        var application = new CallingApplication(world);
        application.Call(Clerk, new Send());
        application.Backup(Inboxes, First);
        application.Restart(n1: First, n2: First);
        Assert.Null(ResumeClerk().Detail);
        Assert.Null(application.Resume(Inboxes).Detail);
        application.Backup(Inboxes, Second);
        application.Call(Clerk, new Send());

        application.Restart(n1: Second);
        AssertRefused("clerk lacks its part of calls with the region \"inboxes\"", ResumeClerk());
        Assert.True(application.Await(application.On().Region(Inboxes).ResumeWithPartialTransactions()).IsDone);
        Assert.Null(ResumeClerk().Detail);

        application.Restart(n2: First);
        AssertRefused("was not restored from the same backup", application.Resume(Inboxes));

        SmrResult<bool> ResumeClerk() => application.Await(application.On().Client(Clerk).ResumeAfterRestore());
    });

    [Fact]
    public void Resume_of_an_actor_is_refused_if_it_lacks_calls_that_followed_an_earlier_restore() => SimulatedWorld.Run(9, world =>
    {
        var application = new CallingApplication(world);
        application.Call(Clerk, new Send());
        application.Await(application.On().Client(Clerk).Execute<object?>(new SendTomorrow())).ValueOrThrow();
        application.Backup(Inboxes, First);
        application.Restart(n1: First);
        Assert.Null(ResumeClerk().Detail);
        application.Call(Clerk, new Send());

        application.Restart(n1: First);

        AssertRefused("clerk lacks its part of calls with the region \"inboxes\"", ResumeClerk());

        SmrResult<bool> ResumeClerk() => application.Await(application.On().Client(Clerk).ResumeAfterRestore());
    });

    [Theory]
    [InlineData(Senders)]
    [InlineData(Clerk)]
    public void Idle_archive_of_a_target_needs_a_cut_when_its_caller_is_down(string caller) => SimulatedWorld.Run(10, world =>
    {
        var (application, archive) = StartArchive(world, caller);
        var cut = archive.ManifestOf(archive.Segments()[^1])!;
        Assert.Equal(2, cut.Parts().Count);
        Assert.True(cut.Groups.All(static group => group is { IsIncrement: true, Log.Bytes: 0 }));

        world["n1"].Kill();

        var smr = application.On("n2");
        Assert.False(application.Await(ArchiveIdleness.IsIdleSince(cut, smr, ArchiveSubject.OfRegion(smr, Inboxes), default)));
    });

    [Theory]
    [InlineData(Senders)]
    [InlineData(Clerk)]
    public void Archive_of_a_target_has_no_gap_while_its_caller_is_down(string caller) => SimulatedWorld.Run(11, world =>
    {
        var (_, archive) = StartArchive(world, caller);
        var before = archive.Segments().Count;

        world["n1"].Kill();
        world.RunFor(TimeSpan.FromSeconds(90));

        var added = archive.Segments().Skip(before).ToList();
        Assert.NotEmpty(added);
        Assert.DoesNotContain(added, static segment => segment.FollowsGap);
    });

    private (CallingApplication Application, ArchiveFolder Archive) StartArchive(SimulatedWorld world, string caller)
    {
        var application = new CallingApplication(
            world, $"akka.smr.regions.{Inboxes}.group.backup {{ directory = \"{_folder.Path}\", archive-interval = 10 s }}");
        application.Call(caller, new Send());
        world.RunFor(TimeSpan.FromSeconds(40));
        return (application, new ArchiveFolder(_folder.Path, new RestoreTarget(Inboxes, IsRegion: true)));
    }

    private static void AssertRefused(string cause, SmrResult<bool> result)
    {
        Assert.Equal(SmrOutcome.Rejected, result.Outcome);
        Assert.Contains(cause, result.Detail, StringComparison.Ordinal);
        Assert.Contains("from the same backup", result.Detail, StringComparison.Ordinal);
    }
}
