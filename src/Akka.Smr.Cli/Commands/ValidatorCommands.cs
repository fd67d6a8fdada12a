using System.CommandLine;
using Akka.Actor;
using Akka.Shared;
using Akka.Smr.Byzantine;
using Akka.Smr.Cli.Output;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Runtime;

namespace Akka.Smr.Cli.Commands;

/// <summary>The verbs for Byzantine groups. They reach validators as a client does, with a listed key instead of a URL.</summary>
internal static class ValidatorCommands
{
    public static Command Define(Verbs verbs) => new("validators", "Set up, change and inspect a Byzantine group.")
    {
        GenesisCommands.Init(verbs),
        GenesisCommands.Keygen(verbs),
        GenesisCommands.Create(verbs),
        GenesisCommands.Amend(verbs),
        GenesisCommands.Sign(verbs),
        Submit(verbs),
        Status(verbs),
        Evidence(verbs),
    };

    private static Command Submit(Verbs verbs)
    {
        var (file, key) = (GenesisCommands.GenesisFile(), GenesisCommands.KeyFile("an operator"));
        var force = Parameters.Flag("--force", "Submit it even if no quorum of its validators answers. The group stops until one runs.");
        return verbs.Create("submit", "Put the signed amendment of a genesis file into effect.", [file, key, force], async call =>
        {
            var amended = Genesis.Load(call.Get(file));
            var result = await WithClient(
                call, amended.Previous ?? amended, call.Get(key)!, seconds: 30, client =>
                    GenesisCommands.Checked(() => call.Get(force) ? client.ForceAmend(amended) : client.Amend(amended)));
            if (result.Rejection == SmrRejection.InvalidChange)
                throw new CommandException(ExitCode.Refused, result.Detail!);
            if (!result.IsDone)
                throw new CommandException(ExitCode.Unknown, $"{result.Detail} Submitting again is safe.");
            call.Printer.Done("The amendment is in effect. Give the file to all clients.");
        });
    }

    private static Command Status(Verbs verbs)
    {
        var (file, key) = (GenesisCommands.GenesisFile(), GenesisCommands.KeyFile("a client or an operator"));
        var folder = Parameters.Text("--evidence", "folder", "Where to write the evidence that validators have.");
        return verbs.Create("status", "Ask each validator. Exits with 6 unless all are well.", [file, key, folder], async call =>
        {
            var all = await WithClient(call, Genesis.Load(call.Get(file)), call.Get(key)!, seconds: 5, static client => client.Status());
            var evidence = all.SelectMany(static one => one.Evidence).DistinctBy(static one => one.Key).ToList();
            foreach (var one in call.Get(folder) is null ? [] : evidence)
            {
                var name = $"{Uri.EscapeDataString(one.Key.Name)}-{one.Height}.json";
                PrivateFiles.Write(Path.Combine(PrivateFiles.CreateFolder(call.Get(folder)!), name), one.ToJson());
            }

            if (!all.All(static one => one is { Problem: null, LedgerWarning: null, Missing.Count: 0, Accused.Count: 0 }))
                call.Result = ExitCode.Unhealthy;
            var rows = all.Select(static one =>
                new { one.Name, one.Height, one.Round, one.Amendments, one.Missing, one.Accused, one.Problem, one.LedgerWarning });
            call.Printer.Result(new { Validators = rows }, () => Print(call.Printer, all, evidence));
        });
    }

    private static Command Evidence(Verbs verbs)
    {
        var (genesis, file) = (GenesisCommands.GenesisFile(), Parameters.Name("file", "A file from: smr validators status --evidence"));
        return verbs.Create("evidence", "Verify evidence offline. Exits with 6 if it proves nothing.", [genesis, file], call =>
        {
            var json = BoundedText.ReadFile(call.Get(file), ValidatorEvidence.MaxLength);
            call.Printer.Done($"{ValidatorEvidence.Verify(json, Genesis.Load(call.Get(genesis)))}");
            return Task.CompletedTask;
        });
    }

    private static void Print(Printer printer, IReadOnlyList<ValidatorStatus> all, List<ValidatorEvidence> evidence)
    {
        printer.Table(
            ["Validator", "State", "Height", "Round", "Amendments", "Missing"],
            all.Select(static object?[] (one) =>
            [
                one.Name, one.Problem is null ? Cell.Good("ready") : Cell.Bad("not ready"), one.Height, one.Round, one.Amendments,
                string.Join(", ", one.Missing),
            ]));
        foreach (var one in all.Where(static one => one.Problem is not null))
            printer.Line($"{one.Name}: {one.Problem}");
        foreach (var one in all.Where(static one => one.LedgerWarning is not null))
            printer.Line($"The ledger on {one.Name}: {one.LedgerWarning}");
        evidence.ForEach(one => printer.Line($"Evidence: {one}"));
    }

    private static async Task<T> WithClient<T>(
        Invocation call, Genesis genesis, string keyFile, int seconds, Func<ByzantineClient, Task<T>> use)
    {
        var key = GenesisCommands.Checked(() => SigningKey.Load(keyFile));
        var timeout = TimeSpan.FromSeconds(Math.Min(seconds, call.Timeout.TotalSeconds));
        var system = ActorSystem.Create("smr", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        try
        {
            using var client = new ByzantineClient(system, genesis, key) { Timeout = timeout };
            return await use(client).WaitAsync(call.Cancellation);
        }
        finally
        {
            await system.Terminate();
        }
    }
}
