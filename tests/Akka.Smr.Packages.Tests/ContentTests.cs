using System.IO.Compression;
using System.Reflection.PortableExecutable;
using System.Xml.Linq;
using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>Tests the contents of each package.</summary>
[Collection("Packages")]
public sealed class ContentTests(Feed feed)
{
    private const string Verifier = "Akka.Smr.Ledger.Verification";

    private static readonly string[] DependentPackageNames =
    [
        "Akka.Smr.Aggregates.History", "Akka.Smr.Backups.Azure", "Akka.Smr.Backups.S3",
        "Akka.Smr.Aggregates", "Akka.Smr.Aggregates.Hosting", "Akka.Smr.Aggregates.Migration", "Akka.Smr.Coordination",
        "Akka.Smr.Byzantine", "Akka.Smr.Coordination.Etcd", "Akka.Smr.Ledger", "Akka.Smr.Ledger.Byzantine", "Akka.Smr.Ledger.Hosting",
        "Akka.Smr.Events", "Akka.Smr.Hosting", "Akka.Smr.Sqlite", "Akka.Smr.TestKit",
        "Akka.Smr.Persistence", "Akka.Smr.Persistence.Hosting",
        "Akka.Smr.Topics", "Akka.Smr.Topics.Hosting", "Akka.Smr.Topics.Kafka",
    ];

    /// <summary>The packages that depend on the plugin.</summary>
    public static TheoryData<string> DependentPackages => [.. DependentPackageNames];

    /// <summary>All library packages.</summary>
    public static TheoryData<string> Libraries => [.. NamesOfLibraries];

    private static string[] NamesOfLibraries =>
        ["Akka.Persistence.Log", "Akka.Remote.Sockets", "Akka.Remote.Sockets.Hosting", "Akka.Smr", Verifier, .. DependentPackageNames];

    [Fact]
    public void Pack_produces_the_expected_packages() => Assert.Equal(
        NamesOfLibraries.Concat(["Akka.Smr.Aspire", "Akka.Smr.Cli", "Akka.Smr.Templates"]).Order(StringComparer.Ordinal),
        Directory.GetFiles(feed.Packages).Select(file =>
            Path.GetFileName(file).Replace($".{feed.Version}.nupkg", "", StringComparison.Ordinal)).Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Libraries))]
    public void Each_has_its_documentation_symbols_and_licence(string package)
    {
        using var archive = Open(package);
        Assert.NotNull(archive.GetEntry("README.md"));
        Assert.NotNull(archive.GetEntry("LICENSE"));
        string[] expected = package == "Akka.Smr" ? ["Akka.Smr.Raft", "Akka.Smr"] : [package];
        Assert.Equal(
            expected.Select(name => $"lib/net11.0/{name}.dll"),
            archive.Entries.Select(entry => entry.FullName).Where(name => name.StartsWith("lib/", StringComparison.Ordinal)
                && name.EndsWith(".dll", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        foreach (var assembly in expected)
        {
            Assert.NotNull(archive.GetEntry($"lib/net11.0/{assembly}.xml"));
            using var bytes = new MemoryStream();
            archive.GetEntry($"lib/net11.0/{assembly}.dll")!.Open().CopyTo(bytes);
            bytes.Position = 0;
            using var image = new PEReader(bytes);
            Assert.Contains(image.ReadDebugDirectory(), entry => entry.Type == DebugDirectoryEntryType.EmbeddedPortablePdb);
        }
    }

    /// <summary>The packages use each other's internals and Akka.NET's extension points.</summary>
    [Theory]
    [MemberData(nameof(Libraries))]
    public void Dependencies_pin_own_packages_exactly_and_Akka_below_its_next_minor_version(string package)
    {
        var dependencies = DependenciesOf(package);
        Assert.Equal(package != Verifier, dependencies.ContainsKey("Akka"));
        Assert.DoesNotContain("Akka.Smr.Raft", dependencies.Keys);
        foreach (var (name, dependency) in dependencies)
        {
            var version = dependency.Attribute("version")!.Value;
            if (NamesOfLibraries.Contains(name))
                Assert.Equal($"[{feed.Version}]", version);
            else if (name.Split('.')[0] == "Akka")
                Assert.Matches(@"^\[1\.5\.\d+, 1\.6\.0-0\)$", version);
            else
                Assert.DoesNotContain('[', version);
        }
    }

    /// <summary>
    /// An application gets at least these versions, also where its other packages need lower ones. After a deliberate change, run with
    /// SMR_REWRITE=1 and review the diff.
    /// </summary>
    [Fact]
    public void Packages_have_exactly_the_approved_dependencies()
    {
        string[] actual =
        [
            .. from package in NamesOfLibraries.Append("Akka.Smr.Aspire").Order(StringComparer.Ordinal)
               from dependency in DependenciesOf(package).OrderBy(static one => one.Key, StringComparer.Ordinal)
               select $"{package}: {dependency.Key} {VersionOf(dependency.Key, dependency.Value)}".TrimEnd(),
        ];

        var file = Path.Combine(Feed.Root, "tests", "Akka.Smr.Packages.Tests", "Dependencies.txt");
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
            File.WriteAllLines(file, actual);
        Assert.Equal(File.ReadAllLines(file), actual);

        static string VersionOf(string name, XElement dependency) =>
            NamesOfLibraries.Contains(name) ? "" : dependency.Attribute("version")!.Value;
    }

    [Theory]
    [InlineData("Akka.Remote.Sockets")]
    [InlineData("Akka.Remote.Sockets.Hosting")]
    public void Transport_packages_do_not_depend_on_the_plugin(string package) =>
        Assert.DoesNotContain(DependenciesOf(package).Keys, name => name.StartsWith("Akka.Smr", StringComparison.Ordinal));

    [Fact]
    public void Plugin_package_contains_the_analyzer_without_extra_dependencies()
    {
        using var archive = Open("Akka.Smr");
        Assert.Equal(
            ["analyzers/dotnet/cs/Akka.Smr.Analyzers.CodeFixes.dll", "analyzers/dotnet/cs/Akka.Smr.Analyzers.dll"],
            archive.Entries.Select(entry => entry.FullName).Where(name => name.StartsWith("analyzers/", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal));
        Assert.DoesNotContain(DependenciesOf("Akka.Smr").Keys, name =>
            name.Contains("Analyzers", StringComparison.Ordinal) || name.Contains("CodeAnalysis", StringComparison.Ordinal));
    }

    /// <summary>By default, NuGet does not pass the analyzers of a dependency on to a package's users.</summary>
    [Theory]
    [MemberData(nameof(DependentPackages))]
    public void Dependent_packages_pass_the_analyzer_on(string package)
    {
        var plugin = DependenciesOf(package).Where(dependency => dependency.Key.StartsWith("Akka.Smr", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(plugin);
        Assert.All(plugin, dependency =>
            Assert.DoesNotContain("Analyzers", dependency.Value.Attribute("exclude")?.Value ?? "", StringComparison.Ordinal));
    }

    private Dictionary<string, XElement> DependenciesOf(string package)
    {
        using var archive = Open(package);
        using var stream = archive.GetEntry($"{package}.nuspec")!.Open();
        return XDocument.Load(stream).Descendants().Where(element => element.Name.LocalName == "dependency").ToDictionary(
            element => element.Attribute("id")!.Value);
    }

    private ZipArchive Open(string package) => ZipFile.OpenRead(Path.Combine(feed.Packages, $"{package}.{feed.Version}.nupkg"));
}
