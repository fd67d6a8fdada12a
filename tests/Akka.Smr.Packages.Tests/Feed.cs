using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>All packages of this checkout in a folder that is a feed, and room for the projects of a user beside it.</summary>
public sealed class Feed : IAsyncLifetime
{
    private static readonly string Configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;

    private readonly DirectoryInfo _place = Directory.CreateTempSubdirectory("smr-packages-");

    /// <summary>The top of the checkout.</summary>
    public static string Root { get; } = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(SourceFile())!, "..", ".."));

    /// <summary>No published version, nor one that an earlier run has left in a cache.</summary>
    public string Version { get; } = $"99.0.0-test{DateTime.UtcNow.Ticks}";

    /// <summary>Where the packages are.</summary>
    public string Packages => Path.Combine(_place.FullName, "feed");

    /// <summary>Packs what the build has left, as docs/getting-started.md describes.</summary>
    public async Task InitializeAsync()
    {
        await Cli.Run(Root, "pack", "Akka.Smr.sln", "-c", Configuration, "--no-build", "-o", Packages, $"-p:Version={Version}");

        // The feed comes to those that the machine has. Packages of others are taken from where the build has put them, these go into a
        // cache of their own.
        var cache = (await Cli.Run(Root, "nuget", "locals", "global-packages", "--list")).Split("global-packages:")[1].Trim();
        await File.WriteAllTextAsync(Path.Combine(_place.FullName, "nuget.config"), $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="cache" /></config>
              <fallbackPackageFolders><add key="built" value="{cache}" /></fallbackPackageFolders>
              <packageSources><add key="here" value="feed" /></packageSources>
            </configuration>
            """);
    }

    /// <summary>An empty folder of that name, in which the feed is known.</summary>
    public string NewFolder(string name) => _place.CreateSubdirectory(name).FullName;

    /// <summary>Removes all of it.</summary>
    public Task DisposeAsync()
    {
        _place.Delete(recursive: true);
        return Task.CompletedTask;
    }

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
