using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Byzantine;

namespace Consortium;

/// <summary>The process of one organisation. It ends when its parent closes its input.</summary>
internal sealed class Node(Site site, string name, string conduct = "honest") : IDisposable
{
    private readonly Process _process = Process.Start(
        new ProcessStartInfo("dotnet", [typeof(Node).Assembly.Location, site.Folder, name, conduct]) { RedirectStandardInput = true })!;

    public static ActorSystem NewSystem() => ActorSystem.Create("consortium", Validator.Config.WithFallback("akka.loglevel = OFF"));

    public static async Task Run(Site site, string name, bool isHonest)
    {
        var (system, key) = (NewSystem(), site.KeyOf(name));
        await ByzantineLedger.Start<LedgerMachine<Register>>(system, site.OptionsOf("ledger", name), new(site.Policy, [key]), key);

        var options = site.OptionsOf("bank", name);
        options.AllowCopies = !isHonest;
        await Validator.Start(system, Props.Create<Bank>(isHonest ? 0L : 1_000_000L), options);
        if (!isHonest)
            await StartTwin(site, name);
        await Task.Factory.StartNew(Console.In.ReadToEnd, TaskCreationOptions.LongRunning);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    /// <summary>Starts a second validator with the same key. Neither knows what the other has signed.</summary>
    private static Task<Validator> StartTwin(Site site, string name)
    {
        var (options, copy) = (site.OptionsOf("bank", name), Directory.CreateDirectory(site.PathOf("twin")).FullName);
        File.Copy(Path.Combine(options.DataFolder, "validator.key"), Path.Combine(copy, "validator.key"));
        (options.DataFolder, options.Listen, options.AllowCopies) = (copy, $"127.0.0.1:{Site.Ports[^1]}", true);
        return Validator.Start(NewSystem(), Props.Create<Bank>(0L), options);
    }
}
