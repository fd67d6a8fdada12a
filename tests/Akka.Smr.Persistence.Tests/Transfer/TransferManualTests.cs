using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Transfer;

[Trait("Category", "Slow")]
public class TransferManualTests
{
    [Fact]
    public async Task Examples_move_an_actor_into_the_journal_and_into_another_database()
    {
        await using var source = await TwoJournals.Start();
        await using var target = await TwoJournals.Start();
        await source.Run(TwoJournals.Sql, "a", new Diary.Add(["a1"]), new Diary.Save(), new Diary.Add(["a2"]));
        var (system, connection) = (source.System, source.Connection);

        var import = JournalImport.FromSql(system, connection, SqlTables.FromConfig(system.Settings.Config));
        await import.Copy(new Progress<JournalTransferProgress>(progress => Console.WriteLine(progress)));

        // Stop the writers here.
        var result = await import.Finish();

        connection = target.Connection;
        var export = JournalExport.ToSql(system, connection, SqlTables.FromConfig(system.Settings.Config));
        await export.Copy();

        // Stop the writers here.
        await export.Finish();

        Assert.Equal(2, result.VerifiedEvents);
        Assert.Equal("2: saved a1 a2", await target.Show(TwoJournals.Sql, "a"));
    }

    [Fact]
    public async Task Example_imports_through_the_plugins()
    {
        await using var source = await TwoJournals.Start();
        await source.Run(TwoJournals.Sql, "a", new Diary.Add(["a1"]), new Diary.Save(), new Diary.Add(["a2"]));
        var (system, (journalPluginId, snapshotPluginId, readJournal)) = (source.System, PluginImportTests.SourceOf(source));

        var import = JournalImport.FromPlugin(system, new JournalImportSource(journalPluginId, snapshotPluginId, readJournal)
        {
            UnlistedIds = [],
            TagsOf = stored => [],
        });
        await import.Finish();

        Assert.Equal("2: saved a1 a2", await source.Show(TwoJournals.Replicated, "a"));
    }

    [Fact]
    public async Task Snapshots_can_be_left_out_or_go_to_another_database()
    {
        await using var source = await TwoJournals.Start();
        await using var other = await TwoJournals.Start();
        await source.Run(TwoJournals.Replicated, "a", new Diary.Add(["a1"]), new Diary.Save());

        await JournalExport.ToSql(source.System, source.Connection, SqlTables.Default with { SnapshotConnection = other.Connection })
            .Finish();
        await source.Execute("DROP TABLE snapshot");
        var withoutSnapshots = SqlTables.FromConfig(source.System.Settings.Config, snapshotPluginId: null);
        await JournalImport.FromSql(other.System, source.Connection, withoutSnapshots).Finish();

        Assert.Equal(1L, await other.Execute("SELECT COUNT(*) FROM snapshot"));
        Assert.Equal("1: a1", await other.Show(TwoJournals.Replicated, "a"));
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void Examples_are_the_code_that_runs_here()
    {
        var page = File.ReadAllText(
            Path.Combine(Path.GetDirectoryName(SourceFile())!, "../../../docs/operations/journal-import-export.md"));
        var examples = Regex.Matches(page, "```csharp(.*?)```", RegexOptions.Singleline);

        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Contains(Squeeze(example.Groups[1].Value), Squeeze(File.ReadAllText(SourceFile()))));

        static string Squeeze(string code) => Regex.Replace(code, @"\s+", " ").Trim();
    }

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
