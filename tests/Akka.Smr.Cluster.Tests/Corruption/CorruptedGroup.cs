using System.Text.Json;
using Akka.Smr.Cluster.Tests.Processes;
using Npgsql;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Corruption;

/// <summary>Three processes under load, whose leader's storage is corrupted again and again.</summary>
internal sealed class CorruptedGroup : IAsyncDisposable
{
    public const string NeedsOperator = "exits, and needs an operator";

    private readonly TemporaryFile _config;
    private readonly string _database = $"smr_{Guid.NewGuid():N}";
    private readonly string _storage;
    private readonly StoreGroup _group;

    /// <param name="storage">A key of <see cref="Target.ByStorage"/>. Only the corrupted member uses a database.</param>
    public CorruptedGroup(string storage)
    {
        _storage = storage;
        _config = new($"""
            akka.persistence.log.format = {(storage == "embedded-sqlite" ? "sqlite" : "segments")}
            akka.persistence.log.segment-size = {Markers.SegmentBytes}b
            akka.smr.group.scrub-rate = 256 MiB
            """);
        _group = storage == "tables" ? new("--config", _config.Path, "--test-tables") : new("--config", _config.Path);
        AdministerPostgres($"CREATE DATABASE {_database}");
        StartVictim();
        _group.StartNode(_group["n2"]);
        _group.StartNode(_group["n3"]);
    }

    public StoreNode Victim => _group["n1"];

    private string Place => _storage == "postgres"
        ? new NpgsqlConnectionStringBuilder(PostgreSqlServer.ConnectionString) { Database = _database }.ConnectionString
        : Victim.Folder;

    /// <summary>Injects one fault, checks the history and the repaired member, and describes the outcome.</summary>
    public async Task<string> Run(Target target, Damage damage, bool kills)
    {
        await _group.MakeLeader(Victim);
        await using var load = new Load([.. _group.Nodes.Reverse()]);
        var markers = new Markers();
        await markers.Write(Victim);
        await load.AwaitProgress(20);
        var (known, printed) = kills ? (0, 0) : ((await Victim.Status())!.Storage!.Corruptions, Victim.Process.Output.Count);

        if (kills)
            await Victim.Process.Kill();
        target.Corrupt(Place, markers, damage);
        if (kills)
            StartVictim();

        if (!await AwaitRepair())
        {
            Assert.True(target.IsDatabase, "The member has exited.");
            Assert.Equal(3, await Victim.Process.WaitForExit(Polling.DefaultTimeout));
            await load.AwaitProgress(20);
            await load.Verify();
            return NeedsOperator;
        }

        // The scrub stands in for the daily one. It is repeated until it finds nothing.
        var scrubbed = await Polling.Until(
            "a scrub finds nothing",
            Scrub,
            static seen => seen is { Repair: null, Corruption: null, Scrub: { Failure: null, Findings: [] } });
        var isReported = scrubbed!.Corruptions > known || HasPrinted(" is corrupt");
        Assert.True(isReported || (kills && target.IsRewritten), "The corruption was not reported.");

        await _group.MakeLeader(Victim);
        await load.AwaitProgress(20);
        await load.Verify();
        await StoreGroup.AwaitEqualDigests([.. _group.Nodes]);
        await markers.Verify(Victim);
        await Polling.Until("no events are missing", () => Victim.Get("/v1/status"), static seen => seen.Field("missing_events") == "0");
        return !isReported ? "rewritten without a report"
            : HasPrinted("takes a new storage id") ? "repaired with a new storage id"
            : HasPrinted("keeps its vote") ? "repaired with its vote"
            : "repaired in place";

        bool HasPrinted(string words) => Victim.Process.Output.Skip(printed).Any(line => line.Contains(words, StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await _group.DisposeAsync();
        _config.Dispose();
        AdministerPostgres($"DROP DATABASE {_database} WITH (FORCE)");
    }

    private void StartVictim() => _group.StartNode(
        Victim, _storage switch { "sqlite" => ["--journal", "sqlite"], "postgres" => ["--journal", $"postgres={Place}"], _ => [] });

    /// <summary>Waits until the member is healthy and has applied a new command. Returns false if it exits instead.</summary>
    private async Task<bool> AwaitRepair()
    {
        await StoreGroup.Execute(_group["n2"], new { op = "incr", key = "faults" });
        var commit = (await _group["n2"].Status())!.Commit;
        await Polling.Until("the member is healthy", Victim.Status, status =>
            Victim.Process.HasExited || (status is { Healthy: true, Storage.Repair: null } && status.Applied >= commit));
        return !Victim.Process.HasExited;
    }

    /// <summary>Returns the result of one scrub, or null if the member has refused it.</summary>
    private async Task<StatusStorage?> Scrub()
    {
        return await Ask(0) is { Scrub.Number: var started }
            ? await Polling.Until("the scrub ends", () => Ask(started), static seen => seen is not { Scrub.IsRunning: true })
            : null;

        async Task<StatusStorage?> Ask(long number) => await Victim.Post($"/v1/admin/scrub?number={number}", "") is { IsDone: true } answer
            ? JsonSerializer.Deserialize<StatusStorage>(answer.Text, StoreResponse.Json)
            : null;
    }

    private void AdministerPostgres(string statement)
    {
        if (_storage != "postgres")
            return;
        using var connection = new NpgsqlConnection(PostgreSqlServer.ConnectionString);
        Target.Execute(connection, statement);
    }
}
