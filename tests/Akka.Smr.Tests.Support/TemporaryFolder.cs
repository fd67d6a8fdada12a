namespace Akka.Persistence.Log.Tests;

/// <summary>A folder that is deleted on disposal.</summary>
internal sealed class TemporaryFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("akka-log-").FullName;

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
