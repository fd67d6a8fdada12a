using Akka.Configuration;
using Akka.Smr.Persistence.Clients;

namespace Akka.Smr.Persistence.Tests.Support;

/// <summary>The ways in which a journal loses events while the nodes p1 and p2 keep running. StandbyTests cover promotions.</summary>
public enum Fork
{
    Restore,
    Recovery,
    Bootstrap,
}

/// <summary>The operator's actions that replace the members of a simulated journal.</summary>
internal sealed class JournalForks(JournalWorld journal) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public static void Run(Action<JournalWorld, JournalForks> script, string more = "") => JournalWorld.Run(
        journal =>
        {
            using var forks = new JournalForks(journal);
            forks.Settle();
            script(journal, forks);
        },
        more);

    public void Dispose() => _folder.Dispose();

    /// <summary>Runs an action whose writes are then lost. A bootstrap loses the earlier writes too.</summary>
    public void Lose(Fork fork, Action write)
    {
        if (fork != Fork.Recovery)
        {
            var backup = fork == Fork.Restore ? Backup() : "";
            write();
            Restore(backup);
            return;
        }

        journal.World.RunFor(TimeSpan.FromSeconds(1));
        journal.World["n3"].Kill();
        write();
        journal.World["n1"].Kill();
        journal.World["n2"].Kill();
        journal.Restart("n3");
        var survivor = journal.Client("n3").Group;
        var plan = journal.Await(survivor.InspectSurvivors());
        journal.Await(survivor.Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true }));
        Settle();
    }

    public string Backup()
    {
        var file = Path.Combine(_folder.Path, $"{journal.World.Now.Ticks}.backup").Replace('\\', '/');
        journal.Await(journal.Client("p2").Group.Backup(file));
        return file;
    }

    /// <summary>Starts all members with empty storage, from a backup or, if the name is empty, without one.</summary>
    public void Restore(string backup, string at = "0")
    {
        BeginRestore(backup, at);
        Settle();
    }

    public void BeginRestore(string backup, string at = "0")
    {
        Array.ForEach(JournalWorld.Members, name => journal.World[name].Kill());
        foreach (var node in JournalWorld.Members.Select(name => journal.World[name]))
        {
            node.Reconfigure(ConfigurationFactory.ParseString($"akka.smr.groups.journal.restore-from = \"{backup}\""));
            node.Reconfigure(ConfigurationFactory.ParseString($"akka.smr.groups.journal.restore-at = \"{at}\""));
            ReplicatedJournal.Get(node.Restart(wiped: true));
        }
    }

    /// <summary>Waits until a proxy reaches the journal, and its members have had the time to agree on their version.</summary>
    private void Settle()
    {
        journal.Await(new EventReader(journal.Client("p2"), whileClosed: true).Head());
        journal.World.RunFor(TimeSpan.FromSeconds(3));
    }
}
