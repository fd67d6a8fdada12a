using Akka.Shared;
using Xunit;

namespace Akka.Persistence.Log.Tests;

/// <summary>Tests the substitute for a folder flush that the system refuses.</summary>
public sealed class FolderFlushTests
{
    [Fact]
    public void Substitute_leaves_no_file_and_its_failure_names_the_folder_and_the_remedy()
    {
        var folder = Directory.CreateTempSubdirectory("smr-flush-");
        DurableFiles.FlushThroughFile(folder.FullName);
        Assert.Empty(folder.GetFileSystemInfos());
        folder.Delete();

        var failure = Assert.Throws<IOException>(() => DurableFiles.FlushThroughFile(folder.FullName));

        Assert.Contains(folder.FullName, failure.Message, StringComparison.Ordinal);
        Assert.Contains("SMR_ALLOW_UNFLUSHED_FOLDERS", failure.Message, StringComparison.Ordinal);
    }
}
