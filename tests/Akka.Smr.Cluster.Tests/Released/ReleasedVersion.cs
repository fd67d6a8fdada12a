using System.Formats.Tar;
using System.IO.Compression;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>
/// A program and the product assemblies of the previous release in a temporary folder, beside links to the current third-party packages.
/// The README here lists what is kept of each version and how it was built.
/// </summary>
internal sealed class ReleasedVersion : IDisposable
{
    /// <summary>The release from which members can roll: 2.0.0.</summary>
    public const string Previous = "369a5287";

    /// <summary>The value of <c>hold-feature-level</c> that allows a rollback to it.</summary>
    public const string Hold = "2.0.0";

    public const int PreviousLevel = 10;
    public const int CurrentLevel = 11;

    private static readonly string[] ProductPrefixes = ["Akka.Smr.", "Akka.Persistence.Log.", "Akka.Remote.Sockets."];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-released-");

    /// <param name="program">The program; null for the key-value example.</param>
    public ReleasedVersion(TestProgram? program = null)
    {
        program ??= TestProgram.KeyValue;
        Unpack(Previous, "program.tgz", _folder.FullName);
        Program = new FileInfo(Path.Combine(_folder.FullName, program.ArchivedName!));
        Program.MoveTo(Path.Combine(_folder.FullName, program.Current.Name), overwrite: true);
        foreach (var file in program.Current.Directory!.EnumerateFileSystemInfos())
        {
            var place = Path.Combine(_folder.FullName, file.Name);
            if (!File.Exists(place) && !IsProductAssembly(file.Name))
                File.CreateSymbolicLink(place, file.FullName);
        }
    }

    /// <summary>The released build of the program.</summary>
    public FileInfo Program { get; }

    /// <summary>Unpacks the data folders, as written by a released version, into the given folder.</summary>
    public static void UnpackFolders(string version, string to) => Unpack(version, "folders.tgz", to);

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Product assemblies use each other's internal types, so a released one must never load a current one.</summary>
    private static bool IsProductAssembly(string file) =>
        Array.Exists(ProductPrefixes, prefix => file.StartsWith(prefix, StringComparison.Ordinal));

    private static void Unpack(string version, string archive, string to)
    {
        using var file = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Released", version, archive));
        using var content = new GZipStream(file, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(content, to, overwriteFiles: false);
    }
}
