using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Site.Tests;

/// <summary>Checks the documentation site and its generated page.</summary>
public sealed class SiteTests
{
    [Fact]
    public void Committed_page_of_settings_matches_the_reference_configurations()
    {
        var file = Repository.PathOf(SettingsPage.Path);
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
            File.WriteAllText(file, SettingsPage.Render());
        var page = File.ReadAllText(file).ReplaceLineEndings("\n");

        Assert.Equal(SettingsPage.Render(), page);
        Assert.Contains("### akka.smr.group.raft\n", page, StringComparison.Ordinal);
    }

    [Fact]
    public void Comment_describes_its_section_or_the_keys_that_follow()
    {
        const string Hocon = """
            akka {
              actor {
                serializers.own = "Own"
              }
              # A section.
              smr {
                # Two keys of <one> kind:
                #
                #   a = 2
                a = 1
                b = ""
                # A third.
                c = off
              }
            }
            """;
        const string Page = """

            ### akka.smr

            A section.

            - **`a = 1`**, **`b = ""`**

              Two keys of \<one> kind:

              ```
                a = 2
              ```

            - **`c = off`**

              A third.

            """;

        Assert.Equal(Page.ReplaceLineEndings("\n"), SettingsPage.Render(Hocon.ReplaceLineEndings("\n").Split('\n')));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Site_builds_without_a_warning_and_has_a_search_index_and_examples()
    {
        await Dotnet("tool", "restore");
        await Dotnet("docfx", "site/docfx.json", "--warningsAsErrors");

        Assert.Contains("docs/reference/settings.html", Read("index.json"), StringComparison.Ordinal);
        string[] mainTypes = ["Aggregates.Aggregate-1", "StateMachines.StateMachineActor", "SmrClient", "TestKit.SimulatedCluster"];
        Assert.All(mainTypes, static type => Assert.Matches(new Regex("<h2[^>]*>Examples</h2>"), Read($"api/Akka.Smr.{type}.html")));
    }

    private static string Read(string page) => File.ReadAllText(Repository.PathOf($"artifacts/site/{page}"));

    private static async Task Dotnet(params string[] arguments)
    {
        var result = await new ProcessLauncher("dotnet", arguments) { Folder = Repository.Root }.Run(TimeSpan.FromMinutes(50));
        Assert.True(result.ExitCode == 0, $"{result.CommandLine}: {result.StandardOutput}{result.StandardError}");
    }
}
