using System.Net;
using Akka.Smr.Cli.Http;
using Xunit;
using Xunit.Abstractions;
using static Akka.Smr.Cli.Tests.Sites.DepotSites;

namespace Akka.Smr.Cli.Tests.Sites;

/// <summary>After an interrupted switch-over, the operators of both sites oppose each other. Each node is a process.</summary>
[Collection(TestCollections.Processes)]
[Trait("Category", "Slow")]
public sealed class RivalCallTests(ITestOutputHelper output) : IAsyncLifetime
{
    private DepotSites Both { get; } = new();

    [Fact]
    [Trait("Category", "Long")]
    public async Task One_of_two_opposed_switch_overs_succeeds_and_nothing_is_lost()
    {
        await Task.WhenAll(Start(East, "503 handing"), Start(West, "503 taking"));

        var outcomes = await Task.WhenAll(new[] { East, West }.Select(site => Both.Through(site).Run("site switch-over --yes")));

        output.WriteLine(string.Join<Outcome>('\n', outcomes));
        Assert.Contains(outcomes, static outcome => outcome.Code == ExitCode.Success);
        var primary = (await Both.Through(East).Json("site status --wait --timeout 60")).Text("primary")!;
        await Add(primary, 2);
        Assert.Equal([1, 2], await Both.Accounts(primary));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Later_of_two_rival_promotions_continues_and_the_other_site_rejoins()
    {
        await Promote(West, "503 taking", 2);
        await Both.Kill(West);
        await Promote(East, "503 handing", 3);

        await Start(West, "503 halted");

        Assert.Equal([1, 3], await Both.Accounts(East));
        await Both.Through(West).Json("site rejoin --yes");
        await Both.Through(West).Json("site status --wait --timeout 60");
    }

    /// <summary>Leaves the folders of both sites in a switch-over to west that has moved no group yet.</summary>
    public async Task InitializeAsync()
    {
        await Both.Start(East);
        await Both.Start(West);
        await Add(East, 1);
        await Both.Through(West).Json("site status --wait --timeout 60");
        await Both.InterruptSwitchOver(West);
        await Task.WhenAll(Both.Stop(East), Both.Stop(West));
    }

    public Task DisposeAsync() => Both.DisposeAsync().AsTask();

    private async Task Promote(string site, string probe, int number)
    {
        await Start(site, probe);
        await Polling.Until(
            $"{site} is promoted", () => Both.Through(site).Run("site promote --other-site-is-stopped --accept-inconsistent-cut --yes"),
            static outcome => outcome.Code == ExitCode.Success);
        await Add(site, number);
    }

    private async Task Start(string site, string probe)
    {
        Both.StartProcess(site);
        await Polling.Until($"{site} is {probe}", () => Both.Probe(site), answer => answer.StartsWith(probe, StringComparison.Ordinal));
    }

    private async Task Add(string site, int number)
    {
        await Both.Through(site).Json("status --wait --timeout 60");
        Assert.Equal(HttpStatusCode.OK, await Both.Send(site, $"accounts/add/{number}"));
        Assert.Equal(HttpStatusCode.OK, await Both.Send(site, $"orders/o-1/add/{number}"));
    }
}
