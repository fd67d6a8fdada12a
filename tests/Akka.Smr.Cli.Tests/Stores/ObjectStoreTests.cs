using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Node.Backups;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Backups.Stores;
using Xunit;

namespace Akka.Smr.Cli.Tests.Stores;

/// <summary>Tests backups in S3 and Azure Blob Storage against local servers.</summary>
[Trait("Category", "Slow")]
public sealed class ObjectStoreTests(StoreServers servers) : IClassFixture<StoreServers>
{
    private const int TwoParts = 9 << 20;

    public static TheoryData<string> Schemes => ["s3", "azblob"];

    [StoreTheory]
    [MemberData(nameof(Schemes))]
    [InlineData("disk")]
    public async Task Store_creates_lists_reads_and_deletes_and_can_refuse_to_overwrite(string scheme)
    {
        var (store, large) = (BackupStores.OfFolder(servers.NewFolder(scheme)), new byte[TwoParts]);
        new Random(1).NextBytes(large);
        Assert.Empty(store.List(""));

        Assert.True(await Put(store, "a2", large) && await Put(store, "a1", []) && await Put(store, "b", [1]));
        Assert.True(await Put(BackupStores.OfFolder(store.LocationOf("a3")), "nested", [1]));
        Assert.False(await Put(store, "a2", [2]));
        Assert.False(await Put(store, "b", large));

        Assert.Equal(["a1", "a2"], store.List("a"));
        using (var empty = store.OpenRead("a1"))
            Assert.Equal(0, empty.Length);
        using (var file = store.OpenRead("a2"))
        {
            var read = new byte[file.Length];
            file.ReadExactly(read);
            Assert.True(large.AsSpan().SequenceEqual(read));
            file.Position = 7;
            Assert.Equal(large[7], file.ReadByte());
        }

        store.Delete("a2");
        store.Delete("a2");
        Assert.Throws<FileNotFoundException>(() => store.OpenRead("a2"));
    }

    [StoreTheory]
    [MemberData(nameof(Schemes))]
    public async Task Interrupted_upload_is_invisible_and_its_parts_are_removed(string scheme)
    {
        var store = BackupStores.OfFolder(servers.NewFolder(scheme));
        await Put(store, "old", [1]);
        await Assert.ThrowsAsync<TimeoutException>(() => Upload("old", static () => throw new TimeoutException()));

        // This writer never continues, as if its process had died.
        var stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await await Task.WhenAny(stalled.Task, Upload("new", () =>
        {
            stalled.SetResult();
            return new TaskCompletionSource().Task;
        }));

        Assert.Equal(["old"], store.List(""));
        using var old = store.OpenRead("old");
        Assert.Equal(1, old.Length);
        store.DeleteUnfinished("", static name => name == "other");
        Assert.Equal(scheme == "s3" ? 1 : 0, await servers.UnfinishedS3Uploads());
        store.DeleteUnfinished("", static name => name == "new");
        Assert.Equal(0, await servers.UnfinishedS3Uploads());

        Task Upload(string name, Func<Task> then) => store.Create(
            name, overwrite: true,
            async stream =>
            {
                await stream.WriteAsync(new byte[TwoParts]);
                await then();
            },
            default);
    }

    [StoreTheory]
    [MemberData(nameof(Schemes))]
    public async Task Errors_name_a_replaced_object_a_missing_bucket_and_wrong_credentials(string scheme)
    {
        const string Wrong = "wrongsecretwrongsecret00";
        var store = BackupStores.OfFolder(servers.NewFolder(scheme));
        await Put(store, "file", new byte[StoredObject.MinRangeBytes + 1]);
        using var file = store.OpenRead("file");
        await Put(store, "file", new byte[StoredObject.MinRangeBytes + 2], overwrite: true);
        file.Position = StoredObject.MinRangeBytes;

        Assert.Contains("written meanwhile", Assert.ThrowsAny<IOException>(() => file.ReadByte()).Message, StringComparison.Ordinal);
        Assert.Matches("(NoSuchBucket|ContainerNotFound).*\"absent\" exists", FailureIn("absent"));
        servers.UseSecret(Wrong);
        try
        {
            Assert.Contains("Check the credentials", FailureIn("denied"), StringComparison.Ordinal);
            Assert.DoesNotContain(Wrong, FailureIn("denied"), StringComparison.Ordinal);
        }
        finally
        {
            servers.UseSecret();
        }

        string FailureIn(string bucket) =>
            Assert.ThrowsAny<IOException>(() => BackupStores.OfFolder(servers.NewFolder(scheme, bucket)).List("")).ToString();
    }

    [StoreTheory]
    [MemberData(nameof(Schemes))]
    public async Task Lease_of_a_schedule_has_one_holder_and_expires(string scheme)
    {
        using var system = ActorSystem.Create("clock", "akka.loglevel = OFF");
        var store = BackupStores.OfFolder(servers.NewFolder(scheme));
        await Put(store, $"expired.lock-{DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 600}", []);
        await Put(store, $"held.lock-{DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 60}", []);

        Assert.Null(await Acquire("held"));
        await using (var lease = await Acquire("expired"))
        {
            Assert.NotNull(lease);
            Assert.Null(await Acquire("expired"));
        }

        Assert.Empty(store.List("expired"));

        Task<IAsyncDisposable?> Acquire(string name) => new ScheduleLease(store, name, system.Scheduler).TryAcquire();
    }

    [StoreTheory]
    [MemberData(nameof(Schemes))]
    public async Task Cluster_is_backed_up_by_schedule_and_by_the_tool_and_restored_from_a_URL(string scheme)
    {
        var folder = servers.NewFolder(scheme);
        var store = BackupStores.OfFolder(folder);
        var (url, notes) = (store.LocationOf("all.backup"), store.LocationOf("notes"));
        await Put(store, "notes", [1]);
        await using var cluster = new DepotCluster { InitialMembers = 1 };
        var smr = cluster.Through(1);
        await cluster.StartHost(1, $$"""akka.smr.groups.accounts.backup { directory = "{{folder}}", interval = 1 s, keep = 1 }""");
        await smr.Json("status --wait");
        await cluster.Execute(1, "accounts/add/7");
        await cluster.Execute(1, "orders/a/add/8");

        var first = await Polling.Until("a backup exists", Scheduled, static files => files.Count > 0);
        await smr.Json("backup --all --output", url);
        await smr.Json("backup --all --yes --output", url);
        (await smr.Run("backup --all --yes --output", notes)).Expect(ExitCode.Refused, "is not a backup");
        (await smr.Run("verify", url)).Expect(ExitCode.Success, "intact");
        (await smr.Run("inspect", store.LocationOf("absent"))).Expect(ExitCode.Refused, "Check the path");
        await Polling.Until("a later backup has replaced it", Scheduled, files => files.Count > 0 && !files.Contains(first[0]));
        await cluster.StopHost(1);
        cluster.LoseDisks(1);

        // The backup arrives after the node has started.
        var late = store.LocationOf("late.backup");
        await cluster.StartHost(1, $"akka.smr.group.restore-from = \"{late}\"");
        using (var backup = store.OpenRead("all.backup"))
            await store.Create("late.backup", overwrite: false, backup.CopyToAsync, default);

        Assert.Equal([7], await cluster.Accounts(1));
        await Polling.Until("all is restored", () => smr.Run("restored", url), static run => run.Code == 0);
        await Polling.Until("the order exists", () => smr.Run("aggregate orders a"), static run => run.Code == 0);

        Task<IReadOnlyList<string>> Scheduled() => Task.FromResult(store.List("accounts-"));
    }

    [StoreTheory]
    [MemberData(nameof(Schemes))]
    [Trait("Category", "Long")]
    public async Task Group_and_region_are_restored_to_a_time_from_a_URL(string scheme)
    {
        var folder = servers.NewFolder(scheme);
        var store = BackupStores.OfFolder(folder);
        var (accounts, orders) = (store.LocationOf("accounts.archive"), store.LocationOf("orders.region-archive"));
        await using var cluster = new DepotCluster { InitialMembers = 1 };
        var smr = cluster.Through(1);
        await cluster.StartHost(1, $$"""akka.smr.group.backup { directory = "{{folder}}", archive-interval = 1 s }""");
        await smr.Json("status --wait");
        await CutAfter(accounts, DateTimeOffset.MinValue);
        await cluster.Execute(1, "orders/a/add/8");
        await cluster.Execute(1, "accounts/add/7");
        var time = DateTimeOffset.UtcNow;

        // The cut may have begun before the command, but the next one has not.
        var cut = await CutAfter(orders, await CutAfter(orders, time));
        await cluster.Execute(1, "accounts/add/9");
        await CutAfter(accounts, time);
        await cluster.StopHost(1);
        cluster.LoseDisks(1);

        await smr.Json("archive --verify", accounts);
        await cluster.StartHost(1, $$"""
            akka.smr.groups.accounts { restore-from = "{{accounts}}", restore-at = "{{time:O}}" }
            akka.smr.regions.orders { restore-from = "{{orders}}", restore-at = "{{cut:O}}" }
            """);
        Assert.Equal([7], await cluster.Accounts(1));
        await Polling.Until("the order exists", () => smr.Run("aggregate orders a"), static run => run.Code == 0);

        static async Task<DateTimeOffset> CutAfter(string archive, DateTimeOffset time) => (await Polling.Until(
            "a later segment exists", () => Task.FromResult(ArchiveFolder.At(archive)!.Segments()),
            segments => segments.LastOrDefault()?.Time > time))[^1].Time;
    }

    [StoreTheory]
    [InlineData("valid", 1)]
    [InlineData("expired", -1)]
    public async Task Shared_access_signature_works_until_it_expires_and_is_not_shown(string container, int days)
    {
        var signature = await servers.UseSignature(container, DateTimeOffset.UtcNow.AddDays(days));

        var failure = await Record.ExceptionAsync(() => Put(BackupStores.OfFolder(servers.NewFolder("azblob", container)), "file", [1]));
        servers.UseSecret();

        Assert.Matches(days > 0 ? "^$" : "Check the credentials", $"{failure}");
        Assert.DoesNotContain(signature, Uri.UnescapeDataString($"{failure}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("s3://key:hun/ter2@bucket/file")]
    [InlineData("s3://bucket/file?X-Amz-Signature=hunter2")]
    [InlineData("s3://bucket/file?endpoint=http://key:hunter2@127.0.0.1")]
    [InlineData("azblob://container/file?sig=hunter2")]
    [InlineData("https://127.0.0.1/container/file?sig=hunter2")]
    [InlineData("AccountName=dummy;AccountKey=hunter2")]
    public async Task Tool_refuses_a_URL_with_a_secret_and_does_not_show_it(string url)
    {
        foreach (var line in new[] { "verify", "inspect", "entries", "restored", "backup --all --output" })
        {
            var run = (await new Tool().Run(line, url)).Expect(ExitCode.Refused, "may hold a secret");
            Assert.DoesNotContain("ter2", run.Out + run.Error, StringComparison.Ordinal);
        }

        (await new Tool().Run("backup accounts", url)).Expect(ExitCode.Usage, "(a URL that may hold a secret)");
    }

    [Theory]
    [InlineData("backup.directory")]
    [InlineData("groups.accounts.backup.directory")]
    [InlineData("groups.accounts.restore-from")]
    [InlineData("groups.acounts.restore-from")]
    [InlineData("regions.orders.group.backup.directory")]
    [InlineData("regions.orders.restore-from")]
    public async Task Setting_with_a_secret_stops_the_start_and_is_not_shown(string key)
    {
        await using var cluster = new DepotCluster { InitialMembers = 1 };

        var failure = await Assert.ThrowsAsync<ConfigurationException>(
            () => cluster.StartHost(1, $"akka.smr.{key} = \"azblob://container/file?sig=hunter2\""));

        Assert.Contains($"akka.smr.{key}: The URL must be", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", failure.ToString(), StringComparison.Ordinal);
    }

    private static Task<bool> Put(IBackupStore store, string name, byte[] bytes, bool overwrite = false) =>
        store.Create(name, overwrite, stream => stream.WriteAsync(bytes).AsTask(), default);
}
