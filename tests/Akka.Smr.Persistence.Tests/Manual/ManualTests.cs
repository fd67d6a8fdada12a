using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Hosting;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Manual;

/// <summary>Compares the examples of the manual and of the package READMEs with compiled and tested copies.</summary>
public sealed class ManualTests
{
    private const string Guide = "docs/guides/replicated-journal.md";

    public static Source<EventEnvelope, NotUsed> Examples(
        AkkaConfigurationBuilder akka, ActorSystem system, string[] nodes, string[] auditNodes, long lastOffset)
    {
        akka.WithReplicatedJournal(journal =>
        {
            journal.Members = nodes;
            journal.DataFolder = "data";
        });
        akka.WithReplicatedJournal("audit", journal => journal.Members = auditNodes);
        var queries = PersistenceQuery.Get(system).ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier);
        var deposits = queries.EventsByTag("money", Offset.Sequence(lastOffset));
        return deposits;
    }

    [Theory]
    [InlineData(Guide)]
    [InlineData("src/Akka.Smr.Persistence.Hosting/README.md")]
    public void Code_examples_are_compiled(string page) =>
        Assert.All(Blocks(page, "csharp"), block => Assert.Contains(Unindented(block), Unindented(Compiled())));

    [Theory]
    [InlineData(Guide)]
    [InlineData("src/Akka.Smr.Persistence/README.md")]
    public void Configuration_selects_the_plugins_that_the_tests_use(string page)
    {
        var (shown, tested) = (ConfigurationFactory.ParseString(Blocks(page, "hocon")[0]), (Config)SingleNode.Configuration("data"));
        Assert.Equal(tested.GetStringList("akka.extensions"), shown.GetStringList("akka.extensions"));
        foreach (var key in new[] { "journal.plugin", "snapshot-store.plugin", "log.folder" })
            Assert.Equal(tested.GetString($"akka.persistence.{key}"), shown.GetString($"akka.persistence.{key}"));
        Assert.Equal(3, GroupSettings.Create("journal", shown).Members.Count);
    }

    private static string[] Blocks(string page, string language)
    {
        var text = File.ReadAllText(Path.Combine(Path.GetDirectoryName(SourceFile())!, "..", "..", "..", page));
        var blocks = Regex.Matches(text, $"```{language}\n(.*?)```", RegexOptions.Singleline);
        Assert.NotEmpty(blocks);
        return [.. blocks.Select(match => match.Groups[1].Value)];
    }

    private static string Compiled() =>
        string.Concat(Directory.GetFiles(Path.GetDirectoryName(SourceFile())!, "*.cs").Select(File.ReadAllText));

    private static string Unindented(string code) => string.Join('\n', code.Split('\n').Select(line => line.Trim()));

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
