using Akka.Shared;
using Xunit;

namespace Akka.Smr.Tests.Journal;

public sealed class VolumeSpaceTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(250)]
    public void Folder_is_measured_at_any_length_of_its_path(int length)
    {
        using var folder = new TemporaryFolder();

        var (free, total) = VolumeSpace.Of(Directory.CreateDirectory(Path.Combine(folder.Path, new string('f', length))).FullName);

        Assert.InRange(free, 1, total);
    }

    [Fact]
    public void Missing_folder_is_an_error_instead_of_its_drive()
    {
        using var folder = new TemporaryFolder();

        Assert.ThrowsAny<IOException>(() => VolumeSpace.Of(Path.Combine(folder.Path, "missing")));
    }

    [MountFact]
    public void Volume_that_is_mounted_in_a_folder_is_measured_instead_of_the_root() =>
        Assert.NotEqual(VolumeSpace.Of(MountFactAttribute.Root).Total, VolumeSpace.Of(MountFactAttribute.Folder).Total);

    private sealed class MountFactAttribute : FactAttribute
    {
        public MountFactAttribute() => Skip = Directory.Exists(Folder) ? null : "This test needs /dev/shm, as on Linux or under Wine.";

        // Wine shows the root of Linux as this drive.
        public static string Root => OperatingSystem.IsWindows() ? "Z:/" : "/";

        public static string Folder => $"{Root}dev/shm";
    }
}
