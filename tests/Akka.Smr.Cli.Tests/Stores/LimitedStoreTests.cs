using System.Collections.Concurrent;
using Akka.Smr.Model.Health;
using Akka.Smr.Node.Backups;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Backups.Stores;
using Xunit;

namespace Akka.Smr.Cli.Tests.Stores;

/// <summary>Tests backups and restores in a bucket that is slow, lacks features or refuses some requests.</summary>
[Trait("Category", "Slow")]
public sealed class LimitedStoreTests : IAsyncLifetime
{
    private MemoryBucket Bucket { get; } = new();

    private string Archive => Bucket.Url(CountingNode.Archive);

    public Task InitializeAsync() => Bucket.Start();

    public async Task DisposeAsync() => await Bucket.DisposeAsync();

    [Fact]
    public async Task Restore_fetches_each_segment_once_for_all_groups_several_at_a_time_and_shows_its_progress()
    {
        await using var source = new CountingNode();
        var time = await source.AppendSegments(Bucket.Url(), 30);

        // The search for the time also reads the last segment.
        var (earlier, requested) = (Bucket.Keys(".segment")[..^1], new ConcurrentQueue<string>());
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Bucket.Delay = key =>
        {
            if (!earlier.Contains(key))
                return Task.CompletedTask;
            requested.Enqueue(key);
            return released.Task;
        };

        await using var restored = CountingNode.Restoring(Archive, time);
        await Polling.Until("several requests wait", () => requested.Count >= ReadAhead.Window);
        await Polling.Until("the progress is shown", restored.Status, static status => HealthRules.Judge(new GroupObservation([], [status]))
            .Advice.Contains("is restoring (fetching segment 1 of about 30)", StringComparison.Ordinal));
        released.SetResult();

        Assert.All(await restored.Count(), static count => Assert.Equal(31, count));
        Assert.Equal(earlier, requested.Order(StringComparer.Ordinal));
        Assert.Null((await restored.Status()).RestoreProgress);
    }

    [Fact]
    public async Task Files_in_cold_storage_stop_only_a_restore_that_needs_them()
    {
        await using var source = new CountingNode();
        await source.AppendSegments(Bucket.Url(), 2);
        await source.Plugin.Backup(Bucket.Url("_cluster-20260101T000000Z.backup"));
        await source.AppendSegments(Bucket.Url(), 8);
        var cold = Bucket.Keys("");
        var early = await source.AppendSegments(Bucket.Url(), 2);
        await source.AppendSegments(Bucket.Url(), 1);
        await source.Plugin.Backup(Bucket.Url("_cluster-20260102T000000Z.backup"));
        var late = await source.AppendSegments(Bucket.Url(), 2);
        Bucket.Objects.TryRemove(Bucket.Keys(".segment")[0], out _);
        Bucket.Refuse = (_, key) => cold.Contains(key) ? (403, "InvalidObjectState") : null;

        var refused = Assert.Throws<InvalidDataException>(() => RestorePoint.Find(Archive, early));
        Assert.Matches("20260101T000000Z.backup.*cold storage", refused.Message);
        await using var restored = CountingNode.Restoring(Archive, late);
        Assert.All(await restored.Count(), static count => Assert.Equal(16, count));
    }

    [Fact]
    public async Task Schedule_rotates_without_conditional_writes_and_upload_listings_and_beside_a_cold_or_locked_backup()
    {
        const string Cold = "_cluster-20200101T000000Z.backup";
        string? locked = null;
        Bucket.Objects[Cold] = [1];
        Bucket.Refuse = (request, key) => key == Cold ? (403, "InvalidObjectState")
            : request.Headers.IfNoneMatch == "*" || request.Query.ContainsKey("uploads") ? (501, "NotImplemented")
            : request.Method == "DELETE" && Path.GetExtension(key) == ".backup" && key == (locked ??= key) ? (403, "AccessDenied")
            : null;

        await using var node = new CountingNode($"akka.smr.backup {{ directory = \"{Bucket.Url()}\", interval = 1 s, keep = 1 }}");

        await Polling.Until("a deletion was refused", () => locked is not null);
        var newest = Bucket.Keys(".backup")[^1];
        await Polling.Until("a later backup has replaced it", () => !Bucket.Objects.ContainsKey(newest));
        Assert.Null((await node.Status()).BackupWarning);
    }

    [Fact]
    public async Task Node_that_starts_with_a_revoked_key_warns_at_once_and_serves()
    {
        Bucket.Refuse = static (_, _) => (403, "InvalidAccessKeyId");

        await using var node = new CountingNode($"akka.smr.backup {{ directory = \"{Bucket.Url()}\", interval = 24 h }}");

        await node.Count();
        var status = await Polling.Until("the status warns", node.Status, static status => status.Warning() is not null);
        Assert.Contains("InvalidAccessKeyId", status.BackupWarning, StringComparison.Ordinal);
        Assert.True(status.IsHealthy);
    }

    [Fact]
    public async Task Node_that_may_list_backups_but_not_read_them_warns_before_its_first_attempt()
    {
        const string Old = "_cluster-20200101T000000Z.backup";
        Bucket.Objects[Old] = [1];
        Bucket.Refuse = static (_, key) => key.Length > 0 ? (403, "AccessDenied") : null;

        await using var node = new CountingNode($"akka.smr.backup {{ directory = \"{Bucket.Url()}\", interval = 24 h }}");

        var status = await Polling.Until("the status warns", node.Status, static status => status.BackupWarning is not null);
        Assert.Contains(Old, status.BackupWarning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Retries_leave_one_backup_per_interval_in_a_store_that_refuses_to_read_and_delete_them()
    {
        // Without the right to decrypt, a missing object is still reported as missing.
        Bucket.Refuse = (_, key) => Bucket.Keys(".backup").Contains(key) ? (403, "AccessDenied") : null;
        await using var node = new CountingNode();
        await node.Count();
        var (system, settings) = (node.Plugin.System, new BackupSettings { Directory = Bucket.Url(), Interval = TimeSpan.FromHours(1) });
        var directory = new BackupDirectory("_cluster", isRegion: false, settings, system.Scheduler, new BackupWriters(system, default));

        for (var minutes = 0; minutes <= 60; minutes += 20)
        {
            var now = DateTimeOffset.UnixEpoch.AddMinutes(minutes);
            await Assert.ThrowsAsync<RequestRefusedException>(() => directory.BackUpIfDue(now, (file, _) => node.Plugin.Backup(file)));
        }

        Assert.Equal(["_cluster-19700101T000000Z.backup", "_cluster-19700101T010000Z.backup"], Bucket.Keys(".backup"));
    }

    [Fact]
    public void Age_counts_from_the_start_of_a_node_only_if_the_store_is_known_to_be_empty()
    {
        var now = DateTimeOffset.UnixEpoch.AddDays(20_000);
        var started = new BackupHealth(new BackupSettings(), now);

        Assert.Equal(TimeSpan.FromDays(20_000), started.OnFailed(new IOException()).AgeAt(now));
        Assert.Equal(TimeSpan.Zero, started.OnRead(newest: null).AgeAt(now));
    }

    [Fact]
    public async Task Large_object_has_the_parts_that_its_URL_sets_and_is_read_from_its_local_copy_while_that_exists()
    {
        var (store, content) = (BackupStores.OfFolder($"{Bucket.Url()}&part-mib=5"), new byte[11 << 20]);
        new Random(1).NextBytes(content);
        Bucket.Refuse = static (request, _) => request.Headers.IfNoneMatch == "*" ? (501, "NotImplemented") : null;

        Assert.True(await store.Create("large", overwrite: false, stream => stream.WriteAsync(content).AsTask(), default));
        Assert.False(await store.Create("large", overwrite: false, static _ => Task.CompletedTask, default));
        Assert.Equal([5 << 20, 5 << 20, 1 << 20], Bucket.Parts.Select(static part => part.Length));

        using var copies = new LocalCopies();
        var open = store.Fetch("large", copies);
        Bucket.Refuse = static (_, _) => (403, "AccessDenied");
        AssertContent();
        Bucket.Refuse = static (_, _) => null;
        copies.Dispose();
        AssertContent();

        void AssertContent()
        {
            using var stream = open();
            var read = new byte[stream.Length];
            stream.ReadExactly(read);
            Assert.True(content.AsSpan().SequenceEqual(read));
        }
    }
}
