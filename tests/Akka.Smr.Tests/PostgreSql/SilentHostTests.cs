using System.Net;
using System.Net.Sockets;
using Npgsql;
using Xunit;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>The first of two hosts never answers, as after the loss of its machine. Npgsql waits longer for it than a group does.</summary>
public sealed class SilentHostTests
{
    private const string Id = "smr:accounts:a";
    private const string Impatient = "akka.persistence.journal.sql.circuit-breaker.call-timeout = 1 s";
    private const string Patient = "akka.persistence.journal.sql.circuit-breaker.call-timeout = 1000 s";

    [PostgreSqlFact]
    public async Task Group_reaches_the_primary_after_a_silent_host()
    {
        using var database = await TestDatabase.Create();
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        await using var node = Start(database, silent);

        await Polling.Until("a read succeeds", () => Record.ExceptionAsync(() => node.Group.Numbers(Id)), static cause => cause is null);

        Assert.Equal(0, database.Count("smr_journal"));
    }

    [PostgreSqlFact]
    public async Task Later_requests_reach_the_primary_while_the_first_still_waits_for_a_silent_host()
    {
        using var database = await TestDatabase.Create();
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        await using var node = Start(database, silent, Patient);
        var first = node.Group.Numbers(Id);

        await Polling.Until(
            "a later read succeeds", () => Record.ExceptionAsync(() => node.Group.Numbers(Id).WaitAsync(TimeSpan.FromSeconds(2))),
            static cause => cause is null);

        Assert.False(first.IsCompletedSuccessfully);
    }

    [PostgreSqlFact]
    public async Task Connection_that_opens_after_its_request_has_failed_stays_in_the_pool()
    {
        using var database = await TestDatabase.Create();
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        await using var node = Start(database, silent);
        await Assert.ThrowsAnyAsync<Exception>(() => node.Group.Numbers(Id));

        silent.Stop();

        await Polling.Until("the role has a session", () => database.Count($"pg_stat_activity WHERE usename = '{database.Name}'") > 0);
    }

    private static PluginNode Start(TestDatabase database, TcpListener silent, string settings = Impatient)
    {
        silent.Start();
        var parts = new NpgsqlConnectionStringBuilder(database.ConnectionString) { Timeout = 1000 };
        parts.Host = $"{silent.LocalEndpoint},{parts.Host}:{parts.Port}";
        return new PluginNode(TestDatabase.PluginsAt(parts.ConnectionString), settings);
    }
}
