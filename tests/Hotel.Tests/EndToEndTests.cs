using System.Collections.Concurrent;
using Dapper;
using Npgsql;
using Xunit;

namespace Hotel.Tests;

/// <summary>Uses the application through HTTP, on both storages, and restarts it in between.</summary>
[Trait("Category", "Slow")]
public sealed class EndToEndTests
{
    private const string AnnsName = "Ann <b>Abara</b>";

    private readonly Guid _ann = Guid.NewGuid();
    private readonly Guid _bob = Guid.NewGuid();
    private readonly Guid _annsStay = Guid.NewGuid();
    private readonly Guid _bobsStay = Guid.NewGuid();
    private readonly RecordingMailer _mailer = new();

    [Fact]
    public async Task On_the_embedded_journal_the_data_survives_a_restart_and_a_purge_leaves_no_name_in_it()
    {
        using var folder = new TemporaryFolder();
        var setting = $"--DataFolder={folder.Path}";
        await using (var hotel = await RunningHotel.Start(setting, _mailer))
        {
            await Arrive(hotel);
            await SendBadRequests(hotel);
        }

        Assert.True(JournalHas("Abara"));
        await using (var hotel = await RunningHotel.Start(setting, _mailer))
        {
            await Depart(hotel);
            await Polling.Until(
                "the purge is complete",
                () => hotel.Send("POST", "/purge"),
                report => report.Body.Contains("\"isComplete\":true", StringComparison.Ordinal));
        }

        Assert.False(JournalHas("Abara"));

        bool JournalHas(string text) => Directory.EnumerateFiles(Path.Combine(folder.Path, "events"), "*", SearchOption.AllDirectories)
            .Any(file => File.ReadAllText(file).Contains(text, StringComparison.Ordinal));
    }

    [PostgreSqlFact]
    public async Task On_PostgreSQL_the_data_survives_a_restart()
    {
        var schema = $"hotel_{Guid.NewGuid():N}";
        var setting = $"--ConnectionStrings:Hotel={PostgreSqlServer.ConnectionString};Search Path={schema}";
        await using var server = new NpgsqlConnection(PostgreSqlServer.ConnectionString);
        await server.ExecuteAsync($"create schema {schema}");
        try
        {
            await using (var hotel = await RunningHotel.Start(setting, _mailer))
                await Arrive(hotel);
            await using (var hotel = await RunningHotel.Start(setting, _mailer))
                await Depart(hotel);

            Assert.Equal(["Bob"], await server.QueryAsync<string>($"select name from {schema}.guests"));
            Assert.NotEqual(0, await server.ExecuteScalarAsync<long>($"select count(*) from {schema}.smr_journal"));
        }
        finally
        {
            await server.ExecuteAsync($"drop schema {schema} cascade");
        }
    }

    private async Task Arrive(RunningHotel hotel)
    {
        await hotel.Do("PUT", $"/guests/{_ann}", new Register(AnnsName, "ann@example.com"));
        await hotel.Do("PUT", $"/guests/{_bob}", new Register("Bob", "bob@example.com"));
        await hotel.Do("PUT", $"/stays/{_annsStay}", new CheckIn(_ann, 101));
        await hotel.Do("PUT", $"/stays/{_bobsStay}", new CheckIn(_bob, 102));
        await hotel.Do("POST", $"/stays/{_annsStay}/charges", new Charge(9000), key: "night");
        await hotel.Do("POST", $"/stays/{_bobsStay}/charges", new Charge(700));

        Assert.Equal([(AnnsName, 9000), ("Bob", 700)], (await hotel.Get<DeskRow[]>("/desk")).Select(row => (row.Name, row.DueCents)));
        Assert.Contains("<title>Hotel</title>", await hotel.Http.GetStringAsync("/"), StringComparison.Ordinal);
    }

    private async Task SendBadRequests(RunningHotel hotel)
    {
        var unknown = Guid.NewGuid();
        await hotel.Fails(400, "control characters", "PUT", $"/guests/{unknown}", new Register("Eve\0", "eve@example.com"));
        await hotel.Fails(400, "Email", "PUT", $"/guests/{unknown}", new Register("Eve", "eve"));
        await hotel.Fails(400, "Cents", "POST", $"/stays/{_annsStay}/charges", new Charge(-1));
        await hotel.Fails(400, "Stays", "PUT", $"/checkouts/{unknown}", new StartCheckout([]));
        await hotel.Fails(400, "guest", "PUT", $"/stays/{unknown}", new { room = 103 });
        await hotel.Fails(400, "not provided from body", "PUT", $"/stays/{unknown}");
        await hotel.Fails(400, "Guid id", "GET", "/guests/ann");
        await hotel.Fails(400, "If-Match", "POST", $"/stays/{_annsStay}/checkout", ifMatch: "latest");
        await hotel.Fails(404, "no such stay", "POST", $"/stays/{unknown}/checkout");
        await hotel.Fails(404, "Nothing has this id", "GET", $"/stays/{unknown}/history");
        await hotel.Fails(409, "not registered", "PUT", $"/stays/{unknown}", new CheckIn(unknown, 103));
        await hotel.Fails(409, "registered already", "PUT", $"/guests/{_ann}", new Register("Eve", "eve@example.com"));
        await hotel.Fails(422, "different request", "POST", $"/stays/{_annsStay}/charges", new Charge(1), key: "night");
    }

    private async Task Depart(RunningHotel hotel)
    {
        // A retry from before the restart charges nothing. The read model's versions are valid until the next event.
        await hotel.Do("POST", $"/stays/{_annsStay}/charges", new Charge(9000), key: "night");
        var row = (await hotel.Get<DeskRow[]>("/desk"))[0];
        await hotel.Do("POST", $"/stays/{_annsStay}/payments", new Pay(9000), ifMatch: row.StayVersion);
        await hotel.Do("PUT", $"/guests/{_ann}/email", new ChangeEmail("ann@example.org"), ifMatch: row.GuestVersion);
        await hotel.Fails(412, "changed", "PUT", $"/guests/{_ann}/email", new ChangeEmail("ann@example.net"), ifMatch: row.GuestVersion);

        var checkout = $"/checkouts/{Guid.NewGuid()}";
        await hotel.Do("PUT", checkout, new StartCheckout([_annsStay, _bobsStay]));
        var group = await Polling.Until("both stays have answered", () => hotel.Get<CheckoutState>(checkout), seen => seen.Pending.IsEmpty);
        Assert.Equal([new StayRefused(_bobsStay, "700 cents are due.")], group.Refused);
        Assert.Equal(["CheckedIn", "Charged", "Paid", "CheckedOut"], await HistoryOf($"/stays/{_annsStay}"));
        await Polling.Until("a receipt is sent", () => !_mailer.Sent.IsEmpty);
        Assert.Equal([("ann@example.org", 9000)], _mailer.Sent.Values);

        await hotel.Do("DELETE", $"/guests/{_ann}");
        await hotel.Fails(404, "Nothing has this id", "GET", $"/guests/{_ann}");
        Assert.Equal(["AggregateErased"], await HistoryOf($"/guests/{_ann}"));
        Assert.Equal([("Bob", "open"), (null, "closed")], (await hotel.Get<DeskRow[]>("/desk")).Select(stay => (stay.Name, stay.Status)));

        async Task<IEnumerable<string>> HistoryOf(string path) => (await hotel.Get<Entry[]>($"{path}/history")).Select(entry => entry.Type);
    }

    private sealed record Entry(string Type);

    private sealed class RecordingMailer : IMailer
    {
        public ConcurrentDictionary<string, (string Address, long Cents)> Sent { get; } = new();

        public Task SendReceipt(string address, long cents, string idempotencyKey, CancellationToken cancellationToken)
        {
            Sent.TryAdd(idempotencyKey, (address, cents));
            return Task.CompletedTask;
        }
    }
}
