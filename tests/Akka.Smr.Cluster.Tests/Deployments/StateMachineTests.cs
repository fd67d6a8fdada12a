using Bank;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Deployments;

/// <summary>Tests state machine upgrades and effects in processes that are killed at the worst moment.</summary>
[Collection(TestCollections.IdleProcesses)]
public sealed class StateMachineTests
{
    private const string Files = "group-in-hocon log three-nodes";
    private const int Payments = 60;

    [Fact]
    [Hazard(71)]
    [Trait("Category", "Long")]
    public async Task Effects_complete_after_a_rolling_upgrade_although_leaders_are_killed()
    {
        var ledger = Directory.CreateTempSubdirectory("payments-");
        await using var nodes = new DeployedNodes(Files);
        using var launcher = new NodeProcessLauncher(nodes, Files);
        var client = nodes.Observe();
        var processes = new ChildProcess[3];
        try
        {
            for (var i = 0; i < 3; i++)
                processes[i] = launcher.Start(i);
            await Deposit(client, 1, 1000);

            for (var i = 0; i < 3; i++)
            {
                await processes[i].Kill();
                await Deposit(client, 2 + i, 10);
                processes[i] = launcher.Start(i, Updated(ledger));
            }

            await Polling.Until("the second version is in force", () => StatusOf(client), status => status is { StateMachineVersion: 2 });
            for (var i = 0; i < Payments; i++)
            {
                var number = i + 1;
                await Polling.Until(
                    "a payment is asked for", () => client.Execute<Balance>(new PayOut(1), "payments", number), asked => asked.IsDone);
                if (i % 20 != 10)
                    continue;

                // Kill the leader while effects are running and their results are being replicated.
                var status = await Polling.Until("somebody leads", () => StatusOf(client), seen => seen?.Leader is not null);
                var leader = status!.Leader![^1] - '1';
                await processes[leader].Kill();
                processes[leader] = launcher.Start(leader, Updated(ledger));
            }

            var state = await Polling.Until(
                "all is paid", () => client.Query<PayingState>(new GetPayments()), paid => paid is { IsDone: true, Value.ToPay: 0 });
            Assert.Equal(new PayingState(1030 - Payments, 0, Payments), state.Value);
            Assert.Equal(Payments, ledger.GetFiles().Length);
        }
        finally
        {
            foreach (var process in processes.OfType<ChildProcess>())
                await process.DisposeAsync();
            ledger.Delete(recursive: true);
        }
    }

    private static string Updated(DirectoryInfo ledger) => $$"""
        akka.smr.groups.accounts { state-machine = "Bank.PayingAccount, Bank", effects { actor = "Bank.Payer, Bank", retry-interval = 100 ms } }
        bank.payments = "{{ledger.FullName}}"
        """;

    private static async Task<GroupStatus?> StatusOf(SmrClient client)
    {
        try
        {
            return await client.Status();
        }
        catch (SmrRejectedException)
        {
            return null;
        }
    }

    private static Task<SmrResult<Balance>> Deposit(SmrClient client, int number, decimal amount) =>
        Polling.Until("a deposit is made", () => client.Execute<Balance>(new Deposit(amount), "deposits", number), made => made.IsDone);
}
