using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups.Stores;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>Tests URLs in an application that has no package for them.</summary>
public sealed class BackupUrlTests
{
    [Theory]
    [InlineData("s3://bucket/a/b?region=eu-west-1", "\"s3://bucket/a/b?region=eu-west-1\" needs the package Akka.Smr.Backups.S3")]
    [InlineData("https://dummy.blob.core.windows.net/backups/a%20b/", "/backups/a%20b\" needs the package Akka.Smr.Backups.Azure")]
    [InlineData("https://dummy.blob.core.windows.net/backups/a?sig=x", "is not shown")]
    [InlineData("https://dummy.blob.core.windows.net.invalid/backups/a", "must be")]
    [InlineData("s3://bucket/a/../b", "must be")]
    [InlineData("gs://bucket/a", "must be")]
    public void Unusable_URL_is_explained(string url, string expected) =>
        Assert.Contains(expected, BackupUrl.ProblemOf(url), StringComparison.Ordinal);

    [Theory]
    [InlineData("C://backups")]
    [InlineData("backups/s3://a=b")]
    public void Path_is_not_taken_for_a_URL(string path) => Assert.Null(BackupUrl.Of(path));

    [Fact]
    public void Actor_gets_the_last_result_while_the_store_does_not_answer()
    {
        var answer = new TaskCompletionSource<int>();
        BackgroundRead<int>.Prepare("test://known", null, static () => 1);

        Assert.Equal(1, BackgroundRead<int>.Latest("test://known", null, Read));
        Assert.Throws<IOException>(() => BackgroundRead<int>.Latest("test://new", null, Read));
        answer.SetResult(2);

        int Read() => answer.Task.Result;
    }
}
