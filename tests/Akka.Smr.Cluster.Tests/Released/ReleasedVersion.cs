using System.Formats.Tar;
using System.IO.Compression;
using Akka.Smr.Cluster.Tests.Processes;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>
/// The programs and product assemblies of a released version in a temporary folder, beside links to the current third-party packages.
/// The README here lists what is kept of each version and how it was built.
/// </summary>
internal sealed class ReleasedVersion : IDisposable
{
    private static readonly string[] ProductPrefixes = ["Akka.Smr.", "Akka.Persistence.Log.", "Akka.Remote.Sockets."];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-released-");

    /// <param name="version">The commit that was released.</param>
    /// <param name="isMarket">True for <c>tests/Market</c>, whose assembly has the same name as that of <c>tests/Shop</c>.</param>
    public ReleasedVersion(string version, bool isMarket = false)
    {
        Unpack(version, "program.tgz", _folder.FullName);
        if (isMarket)
            File.Move(Path.Combine(_folder.FullName, "market.dll"), Path.Combine(_folder.FullName, "released.dll"), overwrite: true);
        foreach (var file in (isMarket ? ShopProcess.Market : ShopProcess.Current).Directory!.EnumerateFileSystemInfos())
        {
            var place = Path.Combine(_folder.FullName, file.Name);
            if (!File.Exists(place) && !IsProductAssembly(file.Name))
                File.CreateSymbolicLink(place, file.FullName);
        }
    }

    /// <summary>The released build of the key-value example.</summary>
    public FileInfo Program => Find(StoreProcess.CurrentBuild);

    /// <summary>Returns the released build of a current program.</summary>
    public FileInfo Find(FileInfo current)
    {
        var program = new FileInfo(Path.Combine(_folder.FullName, current.Name));
        return program.LinkTarget is null ? program : throw new FileNotFoundException($"The version's program.tgz lacks {current.Name}.");
    }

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
