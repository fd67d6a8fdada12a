using Akka.Smr.Protocol.Backups;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Follows the manual's steps to restore a process to a time.</summary>
[Trait("Category", "Slow")]
public sealed class ArchiveCommandTests
{
    private const string Schedule = "akka.smr.backup { directory = backups, archive-interval = 1 s }";

    [Fact]
    [Trait("Category", "Long")]
    public async Task Listed_time_is_restored_and_missing_or_corrupt_segments_are_reported()
    {
        await using var cluster = new DepotCluster("") { InitialMembers = 1 };
        var (smr, archive) = (cluster.Through(1), Path.Combine(cluster.Folder, "backups", "_cluster.archive"));
        (await smr.Run("archive", archive)).Expect(ExitCode.Refused, "has no segments");
        cluster.StartProcess(1, Schedule);
        await smr.Json("status --wait");

        // A slow start may have archived another history, before all groups had started.
        var earlier = Segments();
        await Polling.Until("four more segments exist", () => Segments().Except(earlier).Count() >= 4);
        await cluster.Kill(1);
        var files = Segments();

        var time = (string)(await smr.Json("archive --verify", archive))["ranges"]!.AsArray()[^1]!["to"]!;
        (await smr.Run($"archive --at {time}", archive)).Expect(ExitCode.Success, $"A restore gets the state of {time}");
        (await smr.Run("archive --at 2020-01-01T00:00:00Z", archive)).Expect(ExitCode.Unhealthy, "before the start");
        (await smr.Run("archive --at 14:30", archive)).Expect(ExitCode.Usage, "with an offset");
        (await smr.Run("entries --group accounts", files[^1])).Expect(ExitCode.Success);

        cluster.LoseDisks(1);
        cluster.StartProcess(1, $"{Schedule}\nakka.smr.group {{ restore-from = \"backups/_cluster.archive\", restore-at = \"{time}\" }}");
        await smr.Json("status --wait");
        (await smr.Run($"restored --at {time}", archive)).Expect(ExitCode.Success, "is restored");

        // The first cluster seems to have archived again, and to have outlived the restored one.
        await Polling.Until("the restored cluster has archived", () => Segments().Count > files.Count);
        await cluster.Kill(1);
        Assert.DoesNotContain("clone", (await smr.Run("archive", archive)).Out, StringComparison.Ordinal);
        var last = ArchiveSegment.Parse(Path.GetFileName(files[^1]))!;
        File.Move(files[^1], Path.Combine(archive, (last with { Time = last.Time.AddDays(1) }).Name));
        (await smr.Run("archive", archive)).Expect(ExitCode.Unhealthy, "may be a clone's");

        await File.WriteAllTextAsync(files[^2], "SMRBACK3");
        (await smr.Run("archive --verify", archive)).Expect(ExitCode.Unhealthy, Path.GetFileName(files[^2]));
        File.Delete(files[^2]);
        (await smr.Run("archive", archive)).Expect(ExitCode.Unhealthy, "is missing");

        List<string> Segments() => Directory.Exists(archive)
            ? [.. Directory.GetFiles(archive, "*.segment").OrderBy(static file => Path.GetFileName(file)[20..], StringComparer.Ordinal)]
            : [];
    }
}
