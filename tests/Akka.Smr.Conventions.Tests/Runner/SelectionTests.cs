using RunAll;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Runner;

/// <summary>Tests which projects of this repository the test runner selects.</summary>
public sealed class SelectionTests
{
    private static readonly Solution Solution = new(Repository.Root);

    [Theory]
    [InlineData("src/Akka.Smr.Topics.Kafka/New.cs", "Topics.Kafka Cli Packages Conventions", "Ledger Simulation")]
    [InlineData("src/Akka.Smr/Replicas/ReplySender.cs", "Akka.Smr.Tests Explorers TestKit.Scenarios", "Raft Simulation")]
    [InlineData("src/Akka.Smr.Raft/RaftReplica.cs", "Simulation Topics.Kafka Aspire", "Akka.Remote.Sockets")]
    [InlineData("src/Akka.Smr.TestKit/Linearizability/New.cs", "TestKit Simulation", "Akka.Remote.Sockets")]
    [InlineData("examples/Orders/New.cs", "Aggregates", "Topics")]
    [InlineData("tests/Akka.Smr.Ledger.Tests/New.cs", "Ledger Conventions", "Topics Cli Raft")]
    [InlineData("tests/Akka.Smr.Corpus.FSharp/Orders.fs", "Corpus", "Sockets Kafka")]
    [InlineData("docs/guides/ledger.md", "Ledger Conventions", "Topics Cluster Raft")]
    [InlineData("src/Akka.Smr.Analyzers/AnalyzerReleases.Shipped.md", "Analyzers", "Akka.Remote.Sockets")]
    public void Change_selects_the_projects_that_reference_link_or_read_the_file(string file, string selected, string omitted)
    {
        var affected = Solution.AffectedBy([file]);

        Assert.All(selected.Split(' '), name => Assert.Contains(Solution.TestProjectNamed(name), affected));
        Assert.All(omitted.Split(' '), name => Assert.DoesNotContain(Solution.TestProjectNamed(name), affected));
    }

    [Theory]
    [InlineData("Directory.Packages.props")]
    [InlineData("tests/tests.runsettings")]
    [InlineData("hocon/log.conf")]
    [InlineData("src/Akka.Smr.Templates/content/smr/SmrApp/Account.cs")]
    public void Change_with_unknown_users_selects_every_project(string file) =>
        Assert.Equal(Solution.Projects, Solution.AffectedBy([file]));

    [Fact]
    public void Every_test_project_is_in_the_solution() => Assert.Equal(
        Directory.GetDirectories(Repository.PathOf("tests")).SelectMany(static folder => Directory.GetFiles(folder, "*.csproj"))
            .Where(static file => File.ReadAllText(file).Contains("Microsoft.NET.Test.Sdk", StringComparison.Ordinal))
            .Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal),
        Solution.Projects.Where(static project => project.IsTest).Select(static project => project.Name));

    /// <summary>The README's command fails for a project without quick tests, and CI does not run them separately.</summary>
    [Fact]
    public void Every_slow_project_has_a_quick_test() => Assert.Empty(
        from project in Solution.Projects
        where File.ReadAllText(Repository.PathOf(project.File)).Contains("<IsSlowTestProject>", StringComparison.Ordinal)
        let sources = Directory.EnumerateFiles(Repository.PathOf(project.Folder), "*.cs", SearchOption.AllDirectories)
        where !sources.Any(static file => File.ReadAllText(file).Contains("\"Category\", \"Quick\"", StringComparison.Ordinal))
        select project.Name);

    [Fact]
    public void Unknown_name_is_refused_with_the_known_ones() => Assert.Contains(
        "Akka.Smr.Topics.Tests", Assert.Throws<UsageException>(() => Solution.TestProjectNamed("Topic")).Message, StringComparison.Ordinal);
}
