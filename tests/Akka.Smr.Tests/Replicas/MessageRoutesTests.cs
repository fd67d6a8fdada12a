using Akka.Smr.Replicas;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

public sealed class MessageRoutesTests
{
    private readonly MessageRoutes _routes = new();
    private readonly List<string> _handled = [];

    [Fact]
    public void Only_the_first_handler_whose_condition_holds_gets_a_message()
    {
        _routes.On<string>(text => _handled.Add($"long {text}"), when: text => text.Length > 1);
        _routes.On<string>(text => _handled.Add($"short {text}"), when: text => text.Length > 0);

        Assert.True(_routes.TryHandle("ab"));
        Assert.True(_routes.TryHandle("a"));
        Assert.False(_routes.TryHandle(""));
        Assert.False(_routes.TryHandle(1));
        Assert.Equal(["long ab", "short a"], _handled);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Handler_without_a_condition_cannot_share_its_type(bool isFirst)
    {
        _routes.On<string>(_handled.Add, isFirst ? null : string.IsNullOrEmpty);

        Assert.Throws<InvalidOperationException>(() => _routes.On<string>(_handled.Add, isFirst ? string.IsNullOrEmpty : null));
    }

    [Fact]
    public void Type_that_may_have_subtypes_is_refused() => Assert.Throws<InvalidOperationException>(() => _routes.On<Exception>(_ => { }));
}
