package io.minidote.spring;

import io.minidote.api.Minidote;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/// Closes the node after the program's beans, which may use caches without depending on it.
///
/// Spring destroys beans in the reverse order of their creation, and creates a post-processor of
/// the factory first.
final class NodeCloser implements BeanFactoryPostProcessor, DisposableBean {

    private final List<Minidote> nodes = new CopyOnWriteArrayList<>();

    Minidote add(Minidote node) {
        nodes.add(node);
        return node;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}

    @Override
    public void destroy() {
        nodes.forEach(Minidote::close);
    }
}
