using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Tests.Dashboard;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

/// <summary>Tests open transactions in the HTTP API and the dashboard, while the handler at a transaction's home waits.</summary>
[Trait("Category", "Slow")]
public sealed class OpenTransactionTests : IAsyncLifetime
{
    private const string Locked = "order <b>1</b>";

    private readonly TaskCompletionSource _gate = new();
    private readonly ActorSystem _system = ActorSystem.Create("shop", ConfigurationFactory.ParseString("""
        akka {
          loglevel = OFF
          persistence.journal.plugin = akka.persistence.journal.inmem
          persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
          smr.node-name = n1
          smr.region {
            shards = 1
            transactions.lock-timeout = 1 m
            group { allow-volatile-journal = on, request-timeout = 2 m, stuck-handler-timeout = 1 h }
          }
        }
        """).WithFallback(SmrDefaults.Config));

    private Site _site = null!;
    private Task<TransactionResult> _commit = null!;

    [Fact]
    public async Task Route_lists_a_lock_with_its_home_until_the_transaction_ends()
    {
        var view = await Polling.Until("a lock", () => _site.Get("smr/regions/orders/transactions"), view => (int)view["locks"]! == 1);

        Assert.True(view["open"]![0]!.AsObject().Remove("age_ms", out var age) && (long)age! >= 0);
        Assert.Equal(
            """
            {"locks":1,"commits":0,"stale_shards":[],"unreachable_shards":[],"open":[{"id":"checkout/7","phase":"locked",
            "aggregate":"order <b>1</b>","shard":1,"home_region":"vaults","home_id":"main","steps":2}]}
            """.ReplaceLineEndings(""),
            Regex.Unescape(view.ToJsonString()));

        _gate.SetResult();
        Assert.True((await _commit).IsDone);
        await Polling.Until("no lock", () => _site.Get("smr/regions/orders/transactions"), view => view["open"]!.AsArray().Count == 0);
    }

    [BrowserFact]
    public async Task Dashboard_shows_a_lock_until_it_ends_and_warns_of_shards_without_a_majority()
    {
        await using var tab = await Tab.Open();
        await tab.Page.GotoAsync($"{_site.Url}smr");
        await tab.Page.GetByLabel("Region orders").GetByText("Transactions").ClickAsync();

        await tab.Shows("1 lock and 0 unconfirmed commits.");
        await tab.Shows(Locked);
        await tab.Shows("Locked until main of vaults decides");
        _gate.SetResult();
        await tab.Shows("No open transaction was found.");

        const string Partial = """
            {"locks":150,"commits":1,"stale_shards":[2],"unreachable_shards":[3,4],"open":[
              {"id":"t","phase":"committed","aggregate":"a","shard":2,"home_region":"orders","home_id":"a","age_ms":90000,"steps":3}]}
            """;
        await tab.Page.RouteAsync("**/orders/transactions", route => route.FulfillAsync(new() { Body = Partial }));
        await tab.Shows("150 locks and 1 unconfirmed commit. The oldest 1 are listed.");
        await tab.Shows("Committed, waits for 3 aggregates");
        await tab.Shows("No answer from shards 3 and 4: the list may be incomplete. No majority in shard 2");
    }

    public async Task InitializeAsync()
    {
        var (smr, gate) = (Smr.Get(_system), _gate.Task);
        smr.StartAggregates("orders", Props.Create<Ledger>());
        smr.StartAggregates("vaults", Props.Create(() => new Vault(gate)));
        _site = await Site.Start(_system, static app => app.MapSmr().AllowAnonymousFullAccess());
        _commit = smr.Transaction("checkout", 7)
            .Execute("orders", Locked, new Add(1)).Execute("orders", Locked, new Add(2)).Execute("vaults", "main", new Add(3)).Commit();
    }

    public async Task DisposeAsync()
    {
        _gate.TrySetResult();
        await _site.DisposeAsync();
        await _system.Terminate();
    }

    private sealed class Vault : Aggregate<History>
    {
        public Vault(Task gate)
            : base(new History([])) => Command<Add>((_, add) =>
        {
            gate.Wait();
            return Reply(add.Number);
        });
    }
}
