using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Xunit;

namespace Akka.Smr.Packages.Tests;

/// <summary>
/// Seam.txt lists the internal types of Akka.Smr that each compiled package references. Before you add a line, consider an operation on a
/// listed type. After a deliberate change, run with SMR_REWRITE=1 and review the diff.
/// </summary>
[Trait("Category", "Quick")]
public sealed class SeamTests
{
    private const string Plugin = "Akka.Smr";

    // These are not built on the plugin: they read its files, implement its storage, or simulate it.
    private static readonly string[] Exempt =
        ["Akka.Smr.Backups.Azure", "Akka.Smr.Backups.S3", "Akka.Smr.Cli", "Akka.Smr.Sqlite", "Akka.Smr.TestKit"];

    [Fact]
    public void Packages_use_exactly_the_approved_internal_types()
    {
        var internals = Read(Plugin, static plugin =>
            plugin.TypeDefinitions.Where(type => !IsVisible(plugin, type)).Select(type => NameOf(plugin, type))).ToHashSet();
        string[] actual =
        [
            .. from package in Friends().Except(Exempt).Order(StringComparer.Ordinal)
               from type in Read(package, static assembly => assembly.TypeReferences.Select(type => NameOf(assembly, type)))
               where internals.Contains(type)
               select $"{package}: {type}",
        ];

        var file = Path.Combine(Feed.Root, "tests", "Akka.Smr.Packages.Tests", "Seam.txt");
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
            File.WriteAllLines(file, actual);
        var approved = File.ReadAllLines(file);
        Assert.True(
            approved.SequenceEqual(actual),
            $"Not approved: [{string.Join(", ", actual.Except(approved))}]. Unused: [{string.Join(", ", approved.Except(actual))}].");
    }

    private static IEnumerable<string> Friends()
    {
        var project = File.ReadAllText(Path.Combine(Feed.Root, "src", Plugin, $"{Plugin}.csproj"));
        return new DirectoryInfo(Path.Combine(Feed.Root, "src")).GetDirectories().Select(static folder => folder.Name)
            .Where(name => project.Contains($"<InternalsVisibleTo Include=\"{name}\"", StringComparison.Ordinal));
    }

    private static List<string> Read(string project, Func<MetadataReader, IEnumerable<string>> names)
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        using var file = new PEReader(
            File.OpenRead(Path.Combine(Feed.Root, "src", project, "bin", output.Parent!.Name, output.Name, $"{project}.dll")));
        return [.. names(file.GetMetadataReader()).Order(StringComparer.Ordinal)];
    }

    private static bool IsVisible(MetadataReader assembly, TypeDefinitionHandle handle)
    {
        var type = assembly.GetTypeDefinition(handle);
        var visibility = type.Attributes & TypeAttributes.VisibilityMask;
        return visibility == TypeAttributes.Public
            || (visibility == TypeAttributes.NestedPublic && IsVisible(assembly, type.GetDeclaringType()));
    }

    private static string NameOf(MetadataReader assembly, TypeDefinitionHandle handle)
    {
        var type = assembly.GetTypeDefinition(handle);
        var outer = type.IsNested ? NameOf(assembly, type.GetDeclaringType()) : assembly.GetString(type.Namespace);
        return $"{outer}.{assembly.GetString(type.Name)}";
    }

    private static string NameOf(MetadataReader assembly, TypeReferenceHandle handle)
    {
        var type = assembly.GetTypeReference(handle);
        var outer = type.ResolutionScope.Kind == HandleKind.TypeReference
            ? NameOf(assembly, (TypeReferenceHandle)type.ResolutionScope)
            : assembly.GetString(type.Namespace);
        return $"{outer}.{assembly.GetString(type.Name)}";
    }
}
