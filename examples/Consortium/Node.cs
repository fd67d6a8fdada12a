using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger;

namespace Consortium;

/// <summary>The process of one organisation. It ends when its parent closes its input.</summary>
internal sealed class Node(Site site, string name, string conduct = "honest") : IDisposable
{
    private readonly Process _process = Process.Start(
        new ProcessStartInfo("dotnet", [typeof(Node).Assembly.Location, site.Folder, name, conduct]) { RedirectStandardInput = true })!;

    public static ActorSystem NewSystem() => ActorSystem.Create("consortium", Validator.Config.WithFallback("akka.loglevel = OFF"));

    public static async Task Run(Site site, string name, bool isHonest)
    {
        // A validator needs its serializers before it starts, and this extension registers the ledger's.
        var system = NewSystem();
        ReplicatedLedgers.Get(system);
        await Validator.Start(system, Props.Create<Bank>(isHonest ? 0L : 1_000_000L), site.OptionsOf("bank", name));
        if (!isHonest)
            await StartTwin(site, name);

        var ledger = await Validator.Start(system, Props.Create<LedgerMachine>(), site.OptionsOf("ledger", name));
        using var client = new ByzantineClient(system, site.GenesisOf("ledger"), site.KeyOf(name));
        LedgerMember.Start(system, new LedgerOnValidators(client, ledger), new LedgerSettings(site.Policy, [site.KeyOf(name)]));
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
        (options.DataFolder, options.Listen) = (copy, $"127.0.0.1:{Site.Ports[^1]}");
        return Validator.Start(NewSystem(), Props.Create<Bank>(0L), options);
    }
}
